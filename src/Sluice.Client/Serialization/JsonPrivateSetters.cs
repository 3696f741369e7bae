using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Sluice.Serialization;

/// <summary>Lets properties be read whose setters aren't public. System.Text.Json writes them, but passes over them in reading.</summary>
internal static class JsonPrivateSetters
{
    public static void AddTo(JsonTypeInfo contract, JsonContracts contracts)
    {
        if (contract.Options.IgnoreReadOnlyProperties) return; // with a setter, they would be written
        foreach (JsonPropertyInfo property in contract.Properties)
        {
            if (FindSetter(property) is not { } setter || !CanRead(property, contracts, [])) continue;
            var invoker = MethodInvoker.Create(setter);
            property.Set = (owner, value) => invoker.Invoke(owner, value);
        }
    }

    private static MethodInfo? FindSetter(JsonPropertyInfo property) =>
        property is { Get: not null, Set: null, AssociatedParameter: null, AttributeProvider: PropertyInfo member }
        && member.SetMethod is { IsPublic: false } setter
        && member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition != JsonIgnoreCondition.WhenReading ? setter : null;

    /// <summary>A property whose value can't be created stays unread, because the whole record would fail with it.</summary>
    private static bool CanRead(JsonPropertyInfo property, JsonContracts contracts, HashSet<Type> seen) =>
        property.CustomConverter is not null || CanRead(property.PropertyType, contracts, seen);

    private static bool CanRead(Type type, JsonContracts contracts, HashSet<Type> seen)
    {
        if (!seen.Add(type)) return true;
        if (contracts.Peek(Nullable.GetUnderlyingType(type) ?? type) is not { } contract || !CanCreate(contract)) return false;
        return contract.ElementType is { } item
            ? CanRead(item, contracts, seen)
            : contract.Properties.All(part => part is { Set: null, AssociatedParameter: null } || CanRead(part, contracts, seen));
    }

    private static bool CanCreate(JsonTypeInfo contract) => contract switch
    {
        { Kind: JsonTypeInfoKind.None } or { CreateObject: not null } or { PolymorphismOptions: not null } => true,
        { Kind: JsonTypeInfoKind.Object } => contract.ConstructorAttributeProvider is ConstructorInfo constructor
            && !contract.Type.IsAbstract && constructor.GetParameters().Length
                == contract.Properties.Count(static property => property.AssociatedParameter is { IsMemberInitializer: false }),
        { Type.Name: "IReadOnlySet`1" } => false,
        _ => contract.Type.IsArray || contract.Type.Namespace is "System" or "System.Collections.Generic" or "System.Collections.Immutable",
    };
}
