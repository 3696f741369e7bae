using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Sluice.Serialization;

/// <summary>
/// A member that System.Text.Json writes, but doesn't read. Nothing tells <c>Lines => _items</c>, which is data, from
/// <c>Total => Price * Count</c>, which is computed. So a value is put into a private field on trial, and stays if the getter returns it.
/// </summary>
internal sealed class JsonUnsetMember
{
    private readonly bool _isFilled;
    private readonly Func<object?, object?, bool> _hasSameJson;

    /// <param name="fields">The fields that can hold its value, and belong to no other member.</param>
    public JsonUnsetMember(JsonPropertyInfo property, MethodInfo? setter, FieldInfo[] fields, JsonContracts contracts)
    {
        (Property, Member) = (property, (MemberInfo)property.AttributeProvider!);
        Lazy<JsonTypeInfo> written = new(() => JsonDetour.GetContract(contracts.Whole, property.PropertyType, property.CustomConverter));
        _hasSameJson = (one, other) => JsonElement.DeepEquals(
            JsonSerializer.SerializeToElement(one, written.Value), JsonSerializer.SerializeToElement(other, written.Value));
        Setter = setter is null ? null : MethodInvoker.Create(setter);
        IsAutomatic = Member is not PropertyInfo { GetMethod: { } getter } || getter.IsDefined(typeof(CompilerGeneratedAttribute));
        IsNamed = Array.Exists(fields, field => IsNamedAfter(field, Member));
        Fields = [.. fields.Where(field => IsNamed || IsAutomatic ? IsNamedAfter(field, Member) : field.FieldType != typeof(object))
            .OrderByDescending(field => field == JsonMarks.FindBackingField(Member))];
        _isFilled = !IsAutomatic || JsonCollections.IsMeantToBeFilled(property.PropertyType);
    }

    public JsonPropertyInfo Property { get; }

    public MemberInfo Member { get; }

    /// <summary>The field that has its name, or else all that can hold its value.</summary>
    public FieldInfo[] Fields { get; }

    public bool IsNamed { get; }

    public bool IsAutomatic { get; }

    public MethodInvoker? Setter { get; }

    /// <summary>True if it is known where the value belongs, so that no trial is needed.</summary>
    public bool IsCertain => Setter is not null || (IsAutomatic && (IsNamed || _isFilled));

    public static bool IsNamedAfter(FieldInfo field, MemberInfo member) => member.Name is var name && field.Name is var own
        && ((string[])[name, $"_{name}", $"m_{name}", $"<{name}>P", $"<{name}>k__BackingField", $"{name}@"])
            .Contains(own, StringComparer.OrdinalIgnoreCase);

    public static bool AreSame(object? one, object? other) => Equals(one, other) || (one is IEnumerable items and not string
        && other is IEnumerable others && items.Cast<object>().SequenceEqual(others.Cast<object>()));

    public static object?[]? CopyItems(object? value) => value is IEnumerable items and not (string or ValueType) ? [.. items] : null;

    /// <summary>A getter may fail in any way without the state that it needs.</summary>
    public static bool Succeeds(Func<bool> step)
    {
        try
        {
            return step();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return false;
        }
    }

    /// <summary>Only objects that may lack an Equals are compared by their JSON.</summary>
    public bool Shows(object owner, object? value) => Succeeds(() => Property.Get!(owner) is var now && (AreSame(now, value)
        || (value is not (IConvertible or IFormattable) && !JsonCollections.IsEmpty(now) && _hasSameJson(now, value))));

    /// <summary>Is only for a member that <see cref="IsCertain"/>.</summary>
    public void Store(object owner, object? value)
    {
        if (Setter is not null) Setter.Invoke(owner, value);
        else if (!Put(owner, IsNamed ? Fields[0] : null, value)) throw JsonMembers.WouldLose(owner.GetType(), Member.Name);
    }

    /// <summary>Returns false and leaves the object as it was if no field makes the getter return the value.</summary>
    /// <param name="isUnharmed">Says whether other members are still what they were.</param>
    public bool TryStore(object owner, object? value, Func<bool>? isUnharmed = null)
    {
        foreach (FieldInfo field in Fields)
        {
            object? before = field.GetValue(owner);
            object?[]? items = CopyItems(before);
            if (Succeeds(() => Put(owner, field, value) && Shows(owner, value) && isUnharmed?.Invoke() != false)) return true;
            field.SetValue(owner, before);
            if (items is not null && !AreSame(before, items)) JsonCollections.TryRefill(before, items);
        }
        return _isFilled && Succeeds(() => JsonCollections.IsEmpty(Property.Get!(owner)) && Put(owner, null, value)) && Shows(owner, value);
    }

    /// <summary>The object's own empty collection is filled and not replaced, because it may have a comparer or listeners.</summary>
    private bool Put(object owner, FieldInfo? field, object? value)
    {
        object? before = field is null ? Property.Get!(owner) : field.GetValue(owner);
        if (value is null && (before is null || !Property.IsGetNullable)) return true;
        bool fits = field is not null && (value is null || field.FieldType.IsInstanceOfType(value));
        if (value is IEnumerable items and not string
            && (!fits || (JsonCollections.IsMeantToBeFilled(field!.FieldType) && JsonCollections.IsEmpty(before)))
            && JsonCollections.TryRefill(before, items)) return true;
        field?.SetValue(owner, fits ? value : JsonCollections.Copy((IEnumerable)value!, field.FieldType));
        return field is not null;
    }
}
