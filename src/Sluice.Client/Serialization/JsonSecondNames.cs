using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Sluice.Serialization;

/// <summary>
/// Writes a renamed member twice: for readers of 0.3.0, and for those that follow its attribute. Each copy has only its own reader's names
/// inside, or the size would double with each level.
/// </summary>
internal static class JsonSecondNames
{
    /// <param name="oldNames">The names that a reader of 0.3.0 knows, also those of hidden members.</param>
    public static void Add(JsonTypeInfo contract, HashSet<string> oldNames, JsonContracts contracts)
    {
        List<(JsonPropertyInfo Property, MemberInfo Member, string Name)> renamed = [];
        foreach (JsonPropertyInfo property in contract.Properties)
        {
            if (property is not { Get: not null, AttributeProvider: MemberInfo member }) continue;
            if (JsonForeignAttributes.FindNewName(contract, property, member) is { } name) renamed.Add((property, member, name));
        }
        // A name that differs only in its case is understood as it is.
        renamed.RemoveAll(one => oldNames.Comparer.Equals(one.Name, one.Property.Name));
        oldNames.UnionWith(contract.Properties.Where(static property => property.Get is not null).Select(static property => property.Name));
        if (!TakesMoreNames(contract) || !renamed.TrueForAll(one => oldNames.Add(one.Name))) return;
        foreach ((JsonPropertyInfo property, MemberInfo member, string name) in renamed) Add(contract, property, member, name, contracts);
    }

    /// <summary>
    /// Lets a contract for reading pass over the old name of a member if the new one follows at once, as it does in what is written here.
    /// Otherwise it throws, which makes <see cref="JsonReading{T}"/> translate the record.
    /// </summary>
    public static void Expect(JsonTypeInfo contract, Dictionary<string, JsonPropertyInfo> others)
    {
        foreach ((string name, JsonPropertyInfo member) in others.Where(other => !Has(other.Key)))
        {
            // The new name proves nothing if it is also the old name of another member.
            bool isClear = !others.ContainsKey(member.Name) && !Has(member.Name + JsonForeignAttributes.Displaced);
            byte[] newName = Encoding.UTF8.GetBytes(member.Name);
            var converter = new JsonDetour(readsNull: true, read: (ref reader) => isClear && reader.TrySkip()
                && reader is var next && next.Read() && next.TokenType == JsonTokenType.PropertyName && next.ValueTextEquals(newName)
                ? name
                : throw new JsonException($"\"{name}\" of {contract.Type} must be \"{member.Name}\" here."));
            contract.Properties.Add(JsonDetour.CreateProperty(contract, name, converter, get: null, static (_, _) => { }));
        }

        bool Has(string name) => contract.Properties.Any(one => !one.IsExtensionData && others.Comparer.Equals(one.Name, name));
    }

    /// <summary>An old reader would refuse a further name, or pass it on as extension data after it has changed the member.</summary>
    private static bool TakesMoreNames(JsonTypeInfo contract) =>
        contract.Options is { ReferenceHandler: null, IgnoreReadOnlyProperties: false, IgnoreReadOnlyFields: false }
        && (contract.UnmappedMemberHandling ?? contract.Options.UnmappedMemberHandling) != JsonUnmappedMemberHandling.Disallow
        && !contract.Properties.Any(static property => property.IsExtensionData);

    private static void Add(JsonTypeInfo contract, JsonPropertyInfo first, MemberInfo member, string name, JsonContracts contracts)
    {
        Type type = first.PropertyType;
        JsonConverter? own = first.CustomConverter
            ?? JsonForeignAttributes.FindEnumTexts(first, JsonMarks.Of(member, contract.Type));
        var converter = JsonDetour.To(() => JsonDetour.GetContract(contracts.In(JsonForm.Renamed).Whole, type, own));
        JsonPropertyInfo second = JsonDetour.CreateProperty(contract, name, converter, first.Get, set: null);
        // The declared type may hide the member later.
        second.ShouldSerialize = (owner, value) => first.Get is not null && first.ShouldSerialize?.Invoke(owner, value) != false;
        contract.Properties.Insert(contract.Properties.IndexOf(first) + 1, second);
        bool hasMembers = type == typeof(object) || contracts.Peek(type)?.Kind != JsonTypeInfoKind.None;
        if (hasMembers && first is { CustomConverter: null, NumberHandling: null })
            first.CustomConverter = JsonDetour.To(() => contracts.In(JsonForm.Filtered).Whole.GetTypeInfo(type));
    }
}
