using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using static Sluice.Serialization.Json.JsonUnsetMember;

namespace Sluice.Serialization.Json;

/// <summary>What a reader expects of the JSON of one type. System.Text.Json passes over unknown names without a word.</summary>
/// <param name="contract">The contract for writing, which says what the JSON should look like.</param>
/// <param name="contracts">Where that contract comes from, or null if it was made by hand.</param>
/// <param name="shapes">The shapes within the same root, which may contain each other.</param>
internal sealed class JsonShape(JsonTypeInfo contract, JsonContracts? contracts, ConcurrentDictionary<Type, JsonShape?> shapes)
{
    private readonly Dictionary<string, JsonPropertyInfo> _byName = Index(contract, JsonForeignAttributes.GetComparer(contract));
    private readonly Dictionary<string, JsonPropertyInfo> _inAnyCase = Index(contract, StringComparer.OrdinalIgnoreCase);
    private readonly bool _hasExtensionData = contract.Properties.Any(static member => member.IsExtensionData);

    public JsonTypeInfo Contract => contract;

    public bool IsStack { get; } = JsonCollections.IsStack(contract.Type);

    public Dictionary<string, JsonPropertyInfo> OtherNames { get; } = JsonForeignAttributes.FindOtherNames(contract);

    public JsonScanner Scanner => field ??= new(this);

    public JsonEnumNames EnumNames => field ??= new(contract.Type, (_, constant) =>
        JsonSerializer.SerializeToElement(constant, contract) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null);

    /// <summary>
    /// The members that are read, are not nullable, and have no default. An object that lacks one and also has an unknown member was
    /// written with other names, or is something else. Either alone is usual while a type gains and loses members.
    /// Finding them runs a constructor of the application, so that waits for the first unknown member.
    /// </summary>
    public JsonPropertyInfo[] Needed => field ??= FindNeeded();

    /// <summary>True if a whole value that has only unknown members is taken for one of another type.</summary>
    public bool NeedsAMember => contract is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null } && !TakesAnything && HasData;

    private bool HasData => UnfitTypes.HasState(contract.Type)
        || contract.Properties.Any(static one => one is { AttributeProvider: not null } and not { Set: null, AssociatedParameter: null });

    private bool TakesAnything => _hasExtensionData || contract.UnmappedMemberHandling == JsonUnmappedMemberHandling.Skip;

    private JsonTypeInfo Read => field ??= contracts?.Reading.GetTypeInfo(contract.Type) ?? contract;

    private HashSet<string> ReadNames =>
        field ??= [.. from one in Read.Properties where one is not { Set: null, AssociatedParameter: null } select one.Name];

    /// <summary>Returns null if the application reads the type in its own way.</summary>
    public static JsonShape? Create(JsonTypeInfo of, JsonContracts? contracts, ConcurrentDictionary<Type, JsonShape?> shapes)
    {
        if (!JsonDetour.IsBuiltIn(of.Converter)) return null;
        JsonShape shape = new(of, contracts, shapes);
        return Nullable.GetUnderlyingType(of.Type) is { } plain ? shape.FindPart(plain) : shape;
    }

    public JsonShape? FindPart(Type? type)
    {
        if (type is null || !contract.Options.TryGetTypeInfo(type, out JsonTypeInfo? part)) return null;
        return shapes.TryGetValue(type, out JsonShape? known) ? known : shapes[type] = Create(part, contracts, shapes);
    }

    /// <summary>Returns the shape of a member's value, or null if the value is not read, or is read by a converter.</summary>
    public JsonShape? FindValue(JsonPropertyInfo? member) =>
        member is { CustomConverter: null } && ReadNames.Contains(member.Name) ? FindPart(member.PropertyType) : null;

    public JsonShape? FindSubtype(string discriminator) => FindPart(
        contract.PolymorphismOptions!.DerivedTypes.FirstOrDefault(one => $"{one.TypeDiscriminator}" == discriminator).DerivedType);

    public JsonPropertyInfo? FindMember(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Finds the member for a name such as order_id or order-id, unless underscores are what the application expects.</summary>
    public JsonPropertyInfo? FindForSeparated(string name)
    {
        JsonNamingPolicy? policy = contract.Options.PropertyNamingPolicy;
        if (_hasExtensionData || policy == JsonNamingPolicy.SnakeCaseLower || policy == JsonNamingPolicy.SnakeCaseUpper) return null;
        return name.AsSpan().IndexOfAny('_', '-') > 0 ? _inAnyCase.GetValueOrDefault(EventClass.JoinWords(name)) : null;
    }

    private static Dictionary<string, JsonPropertyInfo> Index(JsonTypeInfo of, StringComparer comparer) =>
        of.Properties.DistinctBy(static member => member.Name, comparer).ToDictionary(static member => member.Name, comparer);

    private JsonPropertyInfo[] FindNeeded()
    {
        bool omitsZeros = contract.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault;
        if (contracts is null || contract.Type.IsAbstract) return [];
        if (contract.UnmappedMemberHandling == JsonUnmappedMemberHandling.Skip || omitsZeros) return [];
        object? blank = GetOrNull(() => JsonSerializer.Deserialize("{}"u8, Read)) ?? GetOrNull(() => contract.CreateObject?.Invoke());
        return [.. contract.Properties.Where(member => ReadNames.Contains(member.Name) && !MayBeMissing(member, blank))];
    }

    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "A struct needs no constructor.")]
    private static bool MayBeMissing(JsonPropertyInfo member, object? blank)
    {
        if (member is { Get: null } or { IsExtensionData: true } or { IsGetNullable: true }) return true;
        if (member.AssociatedParameter is { HasDefaultValue: true }) return true;
        if (member.AttributeProvider?.IsDefined(typeof(DefaultValueAttribute), inherit: true) == true) return true;
        if (blank is null) return member.ShouldSerialize is not null;
        object? zero = member.PropertyType.IsValueType ? RuntimeHelpers.GetUninitializedObject(member.PropertyType) : null;
        bool isOmittedIfZero = Succeeds(() => member.ShouldSerialize?.Invoke(blank, zero) == false);
        return isOmittedIfZero || Succeeds(() => !Equals(member.Get(blank), zero));
    }
}
