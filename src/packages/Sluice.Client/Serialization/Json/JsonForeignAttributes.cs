using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Sluice.Serialization.Json;

/// <summary>
/// Changes a contract as its <see cref="JsonMarks"/> say. What the application has told System.Text.Json comes first, except that a hidden
/// member stays hidden. Sluice.Client.JsonSchema uses this too, so that a schema describes what is written.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = OnlyWhatIsKept)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = OnlyWhatIsKept)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = OnlyWhatIsKept)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = OnlyWhatIsKept)]
internal static class JsonForeignAttributes
{
    /// <summary>What is appended to the name of a hidden member if another member has got that name.</summary>
    public const string Displaced = "\0";

    private const string OnlyWhatIsKept = "A generated contract keeps its public members. Others are found only if the app keeps them.";

    /// <summary>The form of a registered schema, and of the JSON that the schema describes.</summary>
    public static JsonForm FormOfSchemas => IsLikeNewtonsoft ? JsonForm.Renamed : JsonForm.Filtered;

    public static bool IsLikeNewtonsoft => AppContext.TryGetSwitch("Sluice.Json.WriteLikeNewtonsoft", out bool isOn) && isOn;

    /// <summary>Returns what could not be honoured and what to do about it, or null.</summary>
    /// <param name="given">The application's own options.</param>
    public static string? Apply(JsonTypeInfo contract, JsonSerializerOptions given, JsonForm form, bool forReading)
    {
        if (contract.Kind == JsonTypeInfoKind.None) return null;
        var ofType = JsonMarks.Of(contract.Type);
        string? problem = DerivesFromPolymorphic(contract.Type) ? null : Describe(ofType.FindUnsupported(), "");
        if (contract.Kind != JsonTypeInfoKind.Object) return problem;
        if (form == JsonForm.Plain) return problem ?? FindUnfitForKey(contract);
        string? firstWritten = contract.Properties.FirstOrDefault(static property => property.Get is not null)?.Name;
        string? ofOthers = AddNonPublic(contract, type => given.TypeInfoResolver!.GetTypeInfo(type, given) is not null);
        foreach (JsonPropertyInfo property in contract.Properties)
        {
            if (property is { Get: null, Set: null } || property.AttributeProvider is not MemberInfo member) continue;
            string? ofMember = Apply(contract, property, member, form, forReading);
            problem ??= ofMember;
        }
        string? clash = ResolveClashes(contract);
        problem ??= Describe(clash, "");
        AddCallbacks(contract);
        if (forReading && ofType.Find("JsonObject", "MissingMemberHandling") is 1)
            contract.UnmappedMemberHandling ??= JsonUnmappedMemberHandling.Disallow;
        if (ofType.IsOptIn && firstWritten is not null && contract.Properties.All(static property => property.Get is null))
            problem ??= DescribeUnchosen(firstWritten);
        return problem ?? ofOthers;
    }

    /// <summary>Returns the further names under which members are read: those of keys and earlier releases, or of Newtonsoft.</summary>
    public static Dictionary<string, JsonPropertyInfo> FindOtherNames(JsonTypeInfo contract)
    {
        Dictionary<string, JsonPropertyInfo> others = new(GetComparer(contract));
        foreach (JsonPropertyInfo property in contract.Properties)
        {
            if (property is not { Get: not null, AttributeProvider: MemberInfo member }) continue;
            var marks = JsonMarks.Of(member, contract.Type);
            if (property.IsExtensionData && marks.Has("JsonExtensionData")) others.TryAdd(property.Name, property);
            string? ofParameter = JsonMarks.OfAlone(property.AssociatedParameter?.AttributeProvider).Name;
            foreach (string? name in (string?[])[marks.Name == property.Name ? GetOwnName(contract, member) : marks.Name, ofParameter])
            {
                if (name is not null && !others.Comparer.Equals(name, property.Name)) others.TryAdd(name, property);
            }
        }
        return others;
    }

    /// <summary>
    /// Makes a contract for reading throw at the other name of a member, which it would overlook within a converter of the application.
    /// Earlier releases wrote the member's own name right after the other one. The other one is then passed over.
    /// </summary>
    public static void ExpectOtherNames(JsonTypeInfo contract, Dictionary<string, JsonPropertyInfo> others)
    {
        foreach ((string name, JsonPropertyInfo member) in others.Where(other => !Has(other.Key)))
        {
            // The own name proves nothing if it is also the other name of another member.
            bool isClear = !others.ContainsKey(member.Name) && !Has(member.Name + Displaced);
            var converter = new JsonDetour(readsNull: true, read: (ref reader, _) =>
                isClear && reader.TrySkip() && IsNextName(reader, member.Name) ? name
                : throw new JsonException($"\"{name}\" of {contract.Type} must be \"{member.Name}\" here."));
            contract.Properties.Add(JsonDetour.CreateProperty(contract, name, converter, get: null, static (_, _) => { }));
        }

        bool Has(string name) => contract.Properties.Any(one => !one.IsExtensionData && others.Comparer.Equals(one.Name, name));

        static bool IsNextName(Utf8JsonReader copy, string name) =>
            copy.Read() && copy.TokenType == JsonTokenType.PropertyName && copy.ValueTextEquals(name);
    }

    /// <summary>True if attributes hide or rename the member in values of the given type.</summary>
    public static bool Overrule(JsonPropertyInfo property, Type owner, JsonForm form)
    {
        if (form == JsonForm.Plain || property.AttributeProvider is not MemberInfo member) return false;
        var marks = JsonMarks.Of(member, owner);
        return marks.IsHidden(IsLikeNewtonsoft) || (marks.Name is not null && form >= JsonForm.Renamed);
    }

    /// <summary>True if a data contract has hidden a member that has no attribute, and no other member has its name.</summary>
    public static bool IsLeftOut(JsonPropertyInfo property, Type owner) => property is { Get: null, AttributeProvider: MemberInfo member }
        && JsonMarks.Of(member, owner) is { IsUnchosen: true, IsIgnoredByAnyLibrary: false }
        && !property.Name.EndsWith(Displaced, StringComparison.Ordinal);

    public static StringComparer GetComparer(JsonTypeInfo contract) =>
        contract.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    private static bool DerivesFromPolymorphic(Type type) =>
        JsonMarks.Lineage(type).Any(static part => part.IsDefined(typeof(JsonDerivedTypeAttribute), inherit: false));

    private static string GetOwnName(JsonTypeInfo contract, MemberInfo member) =>
        member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
        ?? contract.Options.PropertyNamingPolicy?.ConvertName(member.Name) ?? member.Name;

    /// <summary>Returns the name that an attribute gives a member, unless it has that name or the application has chosen one.</summary>
    private static string? FindNewName(JsonTypeInfo contract, JsonPropertyInfo property, MemberInfo member, JsonMarks marks)
    {
        bool hasOwnName = marks.HasOwn<JsonPropertyNameAttribute>() || property.Name != GetOwnName(contract, member);
        return hasOwnName || marks.Has("JsonExtensionData") ? null : marks.Name;
    }

    /// <summary>Leaving a member out would move the key to another partition, and writing it would publish it.</summary>
    private static string? FindUnfitForKey(JsonTypeInfo contract)
    {
        foreach (JsonPropertyInfo property in contract.Properties)
        {
            if (property is not { Get: not null, AttributeProvider: MemberInfo member }) continue;
            var marks = JsonMarks.Of(member, contract.Type);
            if (DescribeUnsupported(property, member, marks) is { } problem) return problem;
            if (marks.HasOwn<JsonIncludeAttribute>() || (!marks.IsHidden() && FindCondition(contract.Type, member) is null)) continue;
            return $"is a key, and hides {member.Name}. To keep the bytes and partitions of earlier keys, mark the member with "
                + "[JsonInclude]. To leave it out, which moves the keys, mark it with the [JsonIgnore] of System.Text.Json.";
        }
        return null;
    }

    private static string? DescribeUnsupported(JsonPropertyInfo property, MemberInfo member, JsonMarks marks)
    {
        if (HasOwnForm(property, marks)) return null;
        Type type = JsonEnumTexts.Unwrap(property.PropertyType);
        return Describe(marks.FindUnsupported() ?? (type.IsEnum ? JsonMarks.Of(type).FindUnsupported() : null), $" on {member.Name}");
    }

    private static string? Describe(string? unsupported, string where) => unsupported is null ? null
        : $"has Newtonsoft's {unsupported}{where}, which System.Text.Json can't follow. Add a JsonConverter of System.Text.Json there, "
            + "mark a member with [JsonInclude] to write it plainly, or add a serde that uses Newtonsoft.Json.";

    private static string DescribeUnchosen(string name) => $"writes only members with [DataMember] or [JsonProperty], and would lose "
        + $"\"{name}\". Give its class [DataContract] and mark the members to write, or mark that member with [IgnoreDataMember].";

    private static string? Apply(JsonTypeInfo contract, JsonPropertyInfo property, MemberInfo member, JsonForm form, bool forReading)
    {
        var marks = JsonMarks.Of(member, contract.Type);
        if (marks.IsHidden(IsLikeNewtonsoft && !forReading))
        {
            // 0.3.0 wrote the members that were merely not chosen. A collection without a getter is read only if its setter is assigned.
            (property.Get, property.Set, property.IsRequired) = (null, forReading && !marks.IsIgnored ? property.Set : null, false);
            property.IsExtensionData = false;
            return null;
        }
        bool isWritten = !forReading && property.Get is not null;
        if (isWritten && marks.IsUnchosen && form >= JsonForm.Renamed) return DescribeUnchosen(property.Name);
        if (marks.IsChosen && property.Get is null && member is PropertyInfo { GetMethod.IsPublic: false } hidden)
            property.Get = hidden.GetValue;
        AddCondition(contract, property, member);
        if (forReading) AddDemands(contract, property, member, marks);
        bool hadName = member is FieldInfo { IsPublic: true } or PropertyInfo { GetMethod.IsPublic: true }
            || marks.HasOwn<JsonIncludeAttribute>();
        string? problem = DescribeUnsupported(property, member, marks);
        if (hadName && form < JsonForm.Renamed) return problem;
        property.Name = FindNewName(contract, property, member, marks) ?? property.Name;
        if (!forReading) OmitDefault(contract, property, marks);
        return Describe(ChangeForm(property, marks), $" on {member.Name}") ?? problem;
    }

    /// <summary>Returns what is unsupported, or null.</summary>
    private static string? ChangeForm(JsonPropertyInfo property, JsonMarks marks)
    {
        if (HasOwnForm(property, marks)) return null;
        Type type = JsonEnumTexts.Unwrap(property.PropertyType);
        if (marks.HasEnumNames && type.IsEnum) property.CustomConverter = JsonEnumTexts.Create(type, marks.EnumPolicy);
        if (!marks.Has("JsonExtensionData")) return null;
        if (type != typeof(IDictionary<string, object>) && type != typeof(Dictionary<string, object>)) return "[JsonExtensionData]";
        property.IsExtensionData = true;
        return null;
    }

    private static bool HasOwnForm(JsonPropertyInfo property, JsonMarks marks) =>
        property.CustomConverter is not null || marks.HasOwn<JsonIncludeAttribute>()
        || JsonEnumTexts.HasOwnConverter(JsonEnumTexts.Unwrap(property.PropertyType), property.Options);

    private static void AddDemands(JsonTypeInfo contract, JsonPropertyInfo property, MemberInfo member, JsonMarks marks)
    {
        if (marks.IsRequired && property is { Set: not null, IsExtensionData: false } && !marks.Has("JsonExtensionData"))
            property.IsRequired = true;
        if (!marks.PopulatesDefault || property is not { Set: { } set, AssociatedParameter: null }) return;
        object? value = member.GetCustomAttribute<DefaultValueAttribute>()?.Value;
        if (property.PropertyType.IsInstanceOfType(value)) contract.OnDeserializing += owner => set(owner, value);
    }

    /// <summary>A null or a zero is still written if a reader would take its absence for another value.</summary>
    private static void OmitDefault(JsonTypeInfo contract, JsonPropertyInfo property, JsonMarks marks)
    {
        bool isAlwaysWritten = marks is { OmitsNull: false, OmitsDefault: false } or { IsRequired: true };
        if (isAlwaysWritten || marks.HasOwn<DefaultValueAttribute>() || property.Get is not { } get) return;
        Type type = property.PropertyType;
        bool isZero = marks.OmitsDefault && type.IsValueType && Nullable.GetUnderlyingType(type) is null;
        object? omitted = isZero ? RuntimeHelpers.GetUninitializedObject(type) : null;
        var ifAbsent = new Lazy<object?>(() =>
            contract.CreateObject is { } create ? get(create()) : property.AssociatedParameter?.DefaultValue ?? omitted);
        Func<object, object?, bool>? before = property.ShouldSerialize;
        property.ShouldSerialize = (owner, value) =>
            before?.Invoke(owner, value) != false && !(Equals(value, omitted) && Equals(ifAbsent.Value, omitted));
    }

    /// <summary>A method such as ShouldSerializePassword can guard a secret, as an attribute does.</summary>
    private static void AddCondition(JsonTypeInfo contract, JsonPropertyInfo property, MemberInfo member)
    {
        if (FindCondition(contract.Type, member) is not { } method) return;
        Func<object, object?, bool>? before = property.ShouldSerialize;
        property.ShouldSerialize = (owner, value) => before?.Invoke(owner, value) != false && method.Invoke(owner, null) is true;
    }

    private static MethodInfo? FindCondition(Type owner, MemberInfo member) =>
        owner.GetMethod($"ShouldSerialize{member.Name}", Type.EmptyTypes) is { } found && found.ReturnType == typeof(bool) ? found : null;

    private static string? AddNonPublic(JsonTypeInfo contract, Func<Type, bool> isKnown)
    {
        const BindingFlags NonPublic = JsonMarks.Declared & ~BindingFlags.Public;
        string? problem = null;
        foreach (MemberInfo member in JsonMarks.Lineage(contract.Type).SelectMany(static type => type.GetMembers(NonPublic)))
        {
            Type? type = (member as PropertyInfo)?.PropertyType ?? (member as FieldInfo)?.FieldType;
            if (type is null || member.Name[0] == '<') continue;
            var marks = JsonMarks.Of(member, contract.Type);
            if (!marks.IsChosen || marks.IsIgnoredByAnyLibrary || IsShown(contract, member, marks)) continue;
            if (RuntimeFeature.IsDynamicCodeSupported && isKnown(type))
                contract.Properties.Add(Expose(contract.CreateJsonPropertyInfo(type, GetOwnName(contract, member)), member));
            else
                problem ??= $"would lose {member.Name}, which is not public. Make it internal, and mark it with [JsonInclude].";
        }
        return problem;
    }

    /// <summary>True if the contract has the member itself, or a public one that is written under the same name.</summary>
    private static bool IsShown(JsonTypeInfo contract, MemberInfo member, JsonMarks marks) => contract.Properties.Any(property =>
    {
        if (property is not { Get: not null, AttributeProvider: MemberInfo other }) return false;
        var ofOther = JsonMarks.Of(other, contract.Type);
        bool hasSameName = GetComparer(contract).Equals(ofOther.Name ?? property.Name, marks.Name ?? member.Name);
        return other.Name == member.Name || (hasSameName && !ofOther.IsHidden());
    });

    private static JsonPropertyInfo Expose(JsonPropertyInfo property, MemberInfo member)
    {
        property.AttributeProvider = member;
        if (member is FieldInfo field) (property.Get, property.Set) = (field.GetValue, field.SetValue);
        if (member is PropertyInfo { CanRead: true } readable) property.Get = readable.GetValue;
        if (member is PropertyInfo { CanWrite: true } writable) property.Set = writable.SetValue;
        return property;
    }

    /// <summary>
    /// A member that was renamed like a written one gets its old name back, and the clash is returned. A hidden member gives way. It can't
    /// be removed, because a parameter may need it.
    /// </summary>
    private static string? ResolveClashes(JsonTypeInfo contract)
    {
        string? clash = null;
        foreach (JsonPropertyInfo property in contract.Properties)
        {
            if (property is not { Get: not null, AttributeProvider: MemberInfo member }) continue;
            bool isTaken = contract.Properties.Any(
                other => other != property && other.Get is not null && GetComparer(contract).Equals(other.Name, property.Name));
            if (isTaken && property.Name != GetOwnName(contract, member) && property.Name == JsonMarks.Of(member, contract.Type).Name)
                (clash, property.Name) = ($"name \"{property.Name}\" twice", GetOwnName(contract, member));
        }
        HashSet<string> written = contract.Properties.Where(static property => property.Get is not null)
            .Select(static property => property.Name).ToHashSet(GetComparer(contract));
        foreach (JsonPropertyInfo property in contract.Properties)
        {
            if (property.Get is null && written.Contains(property.Name)) property.Name += Displaced;
        }
        return clash;
    }

    /// <summary>A type that has a callback of System.Text.Json as well has been taught both libraries, and needs only one call.</summary>
    private static void AddCallbacks(JsonTypeInfo contract)
    {
        Type type = contract.Type;
        if (JsonMarks.IsOfSystem(type)) return;
        foreach (MethodInfo method in JsonMarks.Lineage(type).Reverse().SelectMany(static part => part.GetMethods(JsonMarks.Declared)))
        {
            if (method.GetParameters() is not [var only] || only.ParameterType != typeof(StreamingContext)) continue;
            var marks = JsonMarks.OfAlone(method);
            Action<object> call = owner => method.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [default(StreamingContext)], null);
            if (marks.Has("OnSerializing") && !type.IsAssignableTo(typeof(IJsonOnSerializing))) contract.OnSerializing += call;
            if (marks.Has("OnSerialized") && !type.IsAssignableTo(typeof(IJsonOnSerialized))) contract.OnSerialized += call;
            if (marks.Has("OnDeserializing") && !type.IsAssignableTo(typeof(IJsonOnDeserializing))) contract.OnDeserializing += call;
            if (marks.Has("OnDeserialized") && !type.IsAssignableTo(typeof(IJsonOnDeserialized))) contract.OnDeserialized += call;
        }
    }
}
