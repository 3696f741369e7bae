using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Sluice.Serialization.Json;

/// <summary>
/// The attributes of Newtonsoft.Json and System.Runtime.Serialization on a type or a member, with those that it inherits. They are known by
/// their names, so that the client needs neither library, and they mean what they mean to Newtonsoft.Json.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = KeptByContract)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = KeptByContract)]
internal sealed class JsonMarks
{
    public const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private const string KeptByContract = "A generated contract keeps its members and their attributes.";

    // The numbers of constants in Newtonsoft's enums MemberSerialization, Required and NullValueHandling.
    private const int OptIn = 1, Fields = 2, AllowNull = 1, Always = 2, Omit = 1;

    private readonly ICustomAttributeProvider? _target;
    private readonly CustomAttributeData[] _nearestFirst;
    private readonly JsonMarks? _owner;

    private JsonMarks(ICustomAttributeProvider? target, IEnumerable<CustomAttributeData> attributes, JsonMarks? owner)
    {
        (_target, _owner) = (target, owner);
        _nearestFirst = [.. attributes.Where(IsForeign)];
    }

    /// <summary>The member must be neither written nor read. Only System.Text.Json's own [JsonInclude] says otherwise.</summary>
    public bool IsIgnored => (Has("JsonIgnore") || Has("IgnoreDataMember") || Has("NonSerialized")) && !HasOwn<JsonIncludeAttribute>();

    public bool IsIgnoredByAnyLibrary => IsIgnored || HasOwn<JsonIgnoreAttribute>();

    /// <summary>The member is data, even if it is not public.</summary>
    public bool IsChosen => Has("JsonProperty") || Has("JsonRequired") || IsDataMember;

    /// <summary>The member's type wants only chosen members, and this is none.</summary>
    public bool IsUnchosen => _owner!.IsOptIn && !IsChosen && !Has("JsonExtensionData")
        && !HasOwn<JsonIncludeAttribute>() && !HasOwn<JsonPropertyNameAttribute>();

    public bool IsOptIn => Has("JsonObject") ? Serialization is OptIn : Has("DataContract");

    public bool IsRequired => Has("JsonRequired") || (IsDataMember && Find("DataMember", "IsRequired") is true)
        || (Find("JsonProperty", "Required") ?? _owner!.Find("JsonObject", "ItemRequired")) is AllowNull or Always;

    public bool OmitsNull => (Find("JsonProperty", "NullValueHandling") ?? _owner!.Find("JsonObject", "ItemNullValueHandling")) is Omit;

    public bool OmitsDefault =>
        Find("JsonProperty", "DefaultValueHandling") is 1 or 3 || (IsDataMember && Find("DataMember", "EmitDefaultValue") is false);

    public bool PopulatesDefault => Find("JsonProperty", "DefaultValueHandling") is 2 or 3;

    public bool HasEnumNames => Converter?.FullName == "Newtonsoft.Json.Converters.StringEnumConverter";

    /// <summary>How StringEnumConverter is told to spell the names.</summary>
    public JsonNamingPolicy? EnumPolicy => ConverterArguments switch
    {
        [true, ..] => JsonNamingPolicy.CamelCase,
        [Type strategy, ..] => ToPolicy(strategy),
        _ => null,
    };

    /// <summary>The name that an attribute gives the member, or null.</summary>
    public string? Name => (Find("JsonProperty", "PropertyName") ?? First("JsonProperty")) as string
        ?? (IsDataMember ? Find("DataMember", "Name") as string : null)
        ?? (_target is MemberInfo member ? ToPolicy(Strategy)?.ConvertName(member.Name) : null);

    private bool IsDataMember => Has("DataMember") && _owner?.Has("DataContract") == true;

    private object? Serialization => Find("JsonObject", "MemberSerialization") ?? First("JsonObject");

    private Type? Strategy => (Find("JsonProperty", "NamingStrategyType") ?? Find("JsonObject", "NamingStrategyType")) as Type
        ?? _owner?.Strategy;

    private Type? Converter => First("JsonConverter") as Type;

    private object?[] ConverterArguments =>
        Get("JsonConverter")?.ConstructorArguments is [_, { Value: IEnumerable<CustomAttributeTypedArgument> arguments }]
            ? [.. arguments.Select(static argument => argument.Value)]
            : [];

    public static JsonMarks Of(Type type) => new(type, Lineage(type).SelectMany(static part => part.GetCustomAttributesData()), null);

    /// <summary>Returns the attributes of a method, a constructor, a parameter or a constant.</summary>
    public static JsonMarks OfAlone(ICustomAttributeProvider? target) =>
        new(target, (target as MemberInfo)?.GetCustomAttributesData() ?? (target as ParameterInfo)?.GetCustomAttributesData() ?? [], null);

    /// <summary>The attributes of a property count for all that override or implement it in a type, and the other way round.</summary>
    public static JsonMarks Of(MemberInfo member, Type owner)
    {
        IEnumerable<PropertyInfo> relatives = Lineage(owner).Concat(owner.GetInterfaces())
            .SelectMany(static type => type.GetProperties(Declared))
            .Where(other => other.Name == member.Name && IsVirtual(other) && IsVirtual(member));
        IEnumerable<CustomAttributeData> attributes = relatives.Append(member).SelectMany(static one => one.GetCustomAttributesData());
        IEnumerable<CustomAttributeData> ofField = FindBackingField(member)?.GetCustomAttributesData() ?? [];
        return new(member, attributes.Concat(ofField.Where(static one => one.AttributeType.Namespace != "System")), Of(owner));
    }

    /// <summary>True if the type has the trait, or one that its values can contain. Generic types can name ever new ones.</summary>
    public static bool IsWithin(Type? type, Func<Type, bool> trait, HashSet<Type> seen)
    {
        if (type is null || !seen.Add(type)) return false;
        if (seen.Count > 1000 || trait(type)) return true;
        IEnumerable<Type?> parts = type.GenericTypeArguments.Append(type.GetElementType());
        if (!IsOfSystem(type))
        {
            parts = parts.Concat(type.GetProperties(Declared).Select(static property => property.PropertyType))
                .Concat(type.GetFields().Select(static field => field.FieldType)).Append(type.BaseType);
        }
        return parts.Any(part => IsWithin(part, trait, seen));
    }

    /// <summary>Most types have no marks and no ShouldSerialize methods. Asking this first saves a process much compiling.</summary>
    public static bool AreOn(Type type) => !IsOfSystem(type) && Lineage(type).Concat(type.GetInterfaces())
        .SelectMany(static part => part.GetMembers(Declared).Append(part)).Any(static member =>
            member.Name.StartsWith("ShouldSerialize", StringComparison.Ordinal) || member.CustomAttributes.Any(IsForeign));

    public static bool IsOfSystem(Type type) => type.Namespace?.Split('.')[0] == "System";

    public static FieldInfo? FindBackingField(MemberInfo property) =>
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Declared);

    /// <summary>Returns a type and its base classes.</summary>
    public static IEnumerable<Type> Lineage(Type type)
    {
        for (Type? part = type; part is not null && part != typeof(object); part = part.BaseType) yield return part;
    }

    /// <summary>
    /// True if the member must not be written. A type that chooses no member at all hides none. Nor does a class that says nothing
    /// itself and only derives from a data contract, unless the application wants exactly what Newtonsoft.Json writes.
    /// </summary>
    public bool IsHidden(bool likeNewtonsoft = false) =>
        IsIgnored || (IsUnchosen && _owner!.ChoosesMembers() && (likeNewtonsoft || IsMeantToBeLeftOut()));

    public bool Has(string attribute) => Get(attribute) is not null;

    /// <summary>True if the target has an attribute of System.Text.Json.</summary>
    public bool HasOwn<TAttribute>() => _target?.IsDefined(typeof(TAttribute), inherit: true) == true;

    /// <summary>Returns the value of a named argument, or null. An enum is its number.</summary>
    public object? Find(string attribute, string argument) =>
        Get(attribute)?.NamedArguments.FirstOrDefault(named => named.MemberName == argument).TypedValue.Value;

    /// <summary>Describes what changes the JSON in a way that only Newtonsoft.Json knows, or returns null.</summary>
    public string? FindUnsupported()
    {
        bool isUsualForm = Converter is { Namespace: "Newtonsoft.Json.Converters", Name: "IsoDateTimeConverter" or "VersionConverter" };
        if (Converter is not null && !HasEnumNames && !isUsualForm) return $"[JsonConverter(typeof({Converter.Name}))]";
        if (Has("JsonObject") && Serialization is Fields) return "MemberSerialization.Fields";
        if (Strategy is { Name: not "DefaultNamingStrategy" } && ToPolicy(Strategy) is null) return Strategy.Name;
        return _nearestFirst.SelectMany(static attribute => attribute.NamedArguments)
            .Where(static argument => argument.TypedValue.Value is not (null or false or 0))
            .Select(static argument => argument.MemberName)
            .FirstOrDefault(static name =>
                name is "ItemConverterType" or "TypeNameHandling" or "ItemTypeNameHandling" or "IsReference" or "ItemIsReference");
    }

    private static bool IsForeign(CustomAttributeData attribute) =>
        attribute.AttributeType is { Namespace: "Newtonsoft.Json" or "System.Runtime.Serialization" } or { Name: "NonSerializedAttribute" };

    private static bool IsVirtual(MemberInfo member) => member is PropertyInfo { GetMethod.IsVirtual: true };

    private static JsonNamingPolicy? ToPolicy(Type? strategy) => strategy?.FullName switch
    {
        "Newtonsoft.Json.Serialization.CamelCaseNamingStrategy" => JsonNamingPolicy.CamelCase,
        "Newtonsoft.Json.Serialization.SnakeCaseNamingStrategy" => JsonNamingPolicy.SnakeCaseLower,
        "Newtonsoft.Json.Serialization.KebabCaseNamingStrategy" => JsonNamingPolicy.KebabCaseLower,
        _ => null,
    };

    private bool ChoosesMembers() => _target is Type type && Lineage(type).SelectMany(static part => part.GetMembers(Declared))
        .Any(member => member is PropertyInfo or FieldInfo && Of(member, type) is { IsChosen: true, IsIgnored: false });

    /// <summary>True if the member's own class, or one between that and the owner, has [DataContract] or a [DataMember].</summary>
    private bool IsMeantToBeLeftOut()
    {
        Type declaring = ((_target as PropertyInfo)?.GetMethod?.GetBaseDefinition() ?? (MemberInfo)_target!).DeclaringType!;
        return Lineage((Type)_owner!._target!).Where(declaring.IsAssignableFrom).Any(static part =>
            OfAlone(part).IsOptIn || part.GetMembers(Declared).Any(static member => OfAlone(member).Has("DataMember")));
    }

    private CustomAttributeData? Get(string name) => Array.Find(_nearestFirst, one => one.AttributeType.Name == $"{name}Attribute");

    private object? First(string attribute) => Get(attribute)?.ConstructorArguments is [var first, ..] ? first.Value : null;
}
