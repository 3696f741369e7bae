using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using static Sluice.Serialization.Json.JsonUnsetMember;
using Values = System.Collections.Generic.List<(Sluice.Serialization.Json.JsonUnsetMember Member, object? Value)>;

namespace Sluice.Serialization.Json;

/// <summary>
/// Reads the members of a type that have neither a public setter nor a parameter. What is computed from other members is passed over.
/// A member that may have data of its own must have the JSON's value in the end, or reading fails.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = ThrowsIfTrimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = ThrowsIfTrimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = ThrowsIfTrimmed)]
internal sealed class JsonReadBack
{
    private const string ThrowsIfTrimmed = "If a field was trimmed, reading its member throws.";
    private const int MaxRounds = 3; // one member may depend on another, or take its field at first

    private readonly JsonTypeInfo _contract;
    private readonly JsonContracts _contracts;
    private readonly ConditionalWeakTable<object, Values> _waiting = [];
    private readonly FieldInfo[] _fields;
    private readonly MemberInfo[] _members;
    private readonly JsonUnsetMember[] _triedAtOnce;
    private JsonUnsetMember[] _mustMatch = [];

    // The getters with a body whose members are read anyway. A trial must not change what they return.
    private readonly JsonPropertyInfo[] _others;

    /// <summary>This doesn't change the contract, so senders can ask what readers will do.</summary>
    public JsonReadBack(JsonTypeInfo contract, JsonContracts contracts)
    {
        (_contract, _contracts, Creation) = (contract, contracts, new JsonCreation(contract));
        IsCopied = IsClosedStruct(contract) && !contract.Properties.Any(Creation.Takes);
        JsonPropertyInfo[] written = [.. contract.Properties.Where(static one => one is { Get: not null, AttributeProvider: MemberInfo })];
        _fields = [.. JsonMarks.Lineage(contract.Type).SelectMany(static part => part.GetFields(JsonMarks.Declared))
            .Where(field => field.IsPublic || contracts.SeesPrivateParts)];
        _members = [.. contract.Type.GetProperties(), .. written.Select(MemberOf)];
        Unset = [.. written.Where(IsPassedOver).Select(property =>
            new JsonUnsetMember(property, FindSetter(property), Array.FindAll(_fields, field => MayStore(field, property)), contracts))];
        _others = [.. written.Where(one => !Array.Exists(Unset, unset => unset.Property == one && !(unset.IsNamed && IsCollection(one))))
            .Where(static one => one.AttributeProvider is PropertyInfo member && JsonMarks.FindBackingField(member) is null)];
        Unnamed = Array.FindAll(_fields, field => HoldsData(field) && !field.IsPublic && !_members.Any(one => IsNamedAfter(field, one)));
        Unshown = Array.Find(Unnamed, field => !Array.Exists(Unset, member => member.Fields.Contains(field)));
        _triedAtOnce = Array.FindAll(Unset, member => member.IsNamed || written.Length == 1 || HasFieldToItself(member, written));

        // The private fields of .NET's own types have rules that a record must not be able to break.
        bool MayStore(FieldInfo field, JsonPropertyInfo of)
        {
            if (JsonMarks.IsOfSystem(field.DeclaringType!) || !JsonCollections.Fits(of.PropertyType, field.FieldType)) return false;
            if (IsNamedAfter(field, MemberOf(of))) return true;
            bool isOwned = field.IsPublic || _members.Any(other => IsNamedAfter(field, other) && Owns(other, field, IsCollection(of)));
            return !isOwned && (FindShown(MemberOf(of)) == field || !written.Any(other => FindShown(MemberOf(other)) == field));
        }

        // A getter that is named after a collection may show only a part of it, and another getter the whole.
        bool Owns(MemberInfo other, FieldInfo field, bool isCollection)
        {
            JsonPropertyInfo[] ofOther = Array.FindAll(written, one => MemberOf(one) == other);
            bool isAutomatic = JsonMarks.FindBackingField(other) is not null, isOnlyGetter = other is PropertyInfo { CanWrite: false };
            if (isCollection) return ofOther.Any(one => isAutomatic || !IsPassedOver(one));
            return isAutomatic || !isOnlyGetter || ofOther.Any(one => one.PropertyType == field.FieldType);
        }
    }

    public JsonCreation Creation { get; }

    public JsonUnsetMember[] Unset { get; }

    /// <summary>True for a struct that gets all its data from here. Its sender checks that it can.</summary>
    public bool IsCopied { get; }

    /// <summary>The private fields with data that are named after no member.</summary>
    public FieldInfo[] Unnamed { get; }

    /// <summary>One of these that no member fits into, or null.</summary>
    public FieldInfo? Unshown { get; }

    /// <summary>True if it is a struct of which System.Text.Json would set no member, such as an id or a date of another library.</summary>
    public static bool IsClosedStruct(JsonTypeInfo? contract) =>
        contract is { Type.IsValueType: true, Kind: JsonTypeInfoKind.Object, Properties.Count: > 0 }
        && contract.Properties.All(static property => property is { Set: null, AssociatedParameter: null });

    /// <summary>True if native code hides the private parts of a class.</summary>
    public bool IsBlind(Type part) => !_contracts.SeesPrivateParts
        || (JsonContracts.IsNative && _fields.Where(one => one.DeclaringType == part).All(static one => one.IsPublic));

    public bool IsBlind(JsonUnsetMember member) => !member.IsCertain && IsBlind(member.Member.DeclaringType!);

    /// <summary>Copies a struct as a reader would, and returns a field that is lost, or null.</summary>
    public FieldInfo? FindLost(object value, out bool isDefault)
    {
        object copy = RuntimeHelpers.GetUninitializedObject(_contract.Type);
        isDefault = copy.Equals(value);
        Values values = [.. Unset.Select(member => (member, member.Property.Get!(value)))];
        values.RemoveAll(one => StoresAtOnce(copy, one.Member, one.Value));
        Settle(copy, values);
        return copy.Equals(value) ? null
            : Array.Find(_fields, field => HoldsData(field) && !AreSame(field.GetValue(copy), field.GetValue(value)));
    }

    /// <summary>Returns a private field with data that no member passes on, although a getter may compute from it.</summary>
    public FieldInfo? FindHidden() => _fields.Where(static field => !field.IsPublic && HoldsData(field))
        .FirstOrDefault(field => !IsAccountedFor(field) && Unset.Any(one => !one.IsCertain && MayComputeFrom(field, one)));

    /// <summary>Returns a private field that can change and that no member passes on. State needs it, though no getter may.</summary>
    public FieldInfo? FindUnwritten()
    {
        bool mayBeRestored = _others.Any(other => FindShown(MemberOf(other)) is null && (other.Set is not null || Creation.Takes(other)));
        if (mayBeRestored || JsonMarks.IsOfSystem(_contract.Type) || JsonContracts.IsNative) return null;
        return Array.Find(Unnamed, field => CanChange(field) && !IsAccountedFor(field));

        static bool CanChange(FieldInfo field) => !field.IsInitOnly || !(field.FieldType.IsValueType || field.FieldType == typeof(string));
    }

    public void Apply(bool isStrict)
    {
        _mustMatch = Array.FindAll(Unset, MustMatch);
        foreach (JsonUnsetMember member in Unset)
        {
            bool mayFill = Unnamed is [_, ..] && IsCollection(member.Property);
            if (member.HasPlace || mayFill || _mustMatch.Contains(member)) AddSetter(member, isStrict);
        }
        // Earlier releases wrote and read the members that a data contract doesn't choose.
        foreach (JsonPropertyInfo property in _contract.Properties.Where(one => JsonForeignAttributes.IsLeftOut(one, _contract.Type)))
        {
            if (property is { Set: null, AssociatedParameter: null } && FindSetter(property) is { } setter && CanRead(property))
                property.Set = (owner, value) => setter.Invoke(owner, [value]);
        }
        if (_mustMatch is not [] || Array.Exists(Unset, static member => !member.IsCertain))
            _contract.OnDeserialized = Complete + _contract.OnDeserialized;
        Creation.Apply();
    }

    private static bool IsCollection(JsonPropertyInfo property) => JsonCollections.IsCollection(property.PropertyType);

    private static MemberInfo MemberOf(JsonPropertyInfo property) => (MemberInfo)property.AttributeProvider!;

    private static bool HoldsData(FieldInfo field)
    {
        Type type = field.FieldType;
        bool canBeNull = !type.IsValueType || Nullable.GetUnderlyingType(type) is not null;
        bool isCacheOfStruct = canBeNull && field is { IsInitOnly: false, DeclaringType.IsValueType: true };
        bool isProbablyService = type.IsSubclassOf(typeof(Delegate)) || (type.IsInterface && !JsonCollections.IsCollection(type));
        return !isCacheOfStruct && !isProbablyService && type.Name is not ("Object" or "Lock" or "Lazy`1" or "UnknownFieldSet");
    }

    /// <summary>True if a member shows a private field, or the application has said whether the field or its property is written.</summary>
    private bool IsAccountedFor(FieldInfo field) => _members.Any(member => FindShown(member) == field) || field.DeclaringType!
        .GetMembers(JsonMarks.Declared).Where(member => member == field || JsonMarks.FindBackingField(member) == field)
        .Select(member => JsonMarks.Of(member, field.DeclaringType))
        .Any(static marks => marks.IsIgnoredByAnyLibrary || marks.IsChosen || marks.HasOwn<JsonIncludeAttribute>());

    private bool MayComputeFrom(FieldInfo field, JsonUnsetMember getter) => JsonContracts.IsNative ? !getter.IsNamed && field == Unshown
        : FindShown(getter.Member) is null && (IsNamedAfter(field, getter.Member) || Unnamed.Contains(field));

    private bool CanRead(JsonPropertyInfo of) => of.CustomConverter is not null || JsonCreation.CanRead(of.PropertyType, _contracts, []);

    /// <summary>True if no other member shows the member's field, and no setter has a body that could change it afterwards.</summary>
    private bool HasFieldToItself(JsonUnsetMember member, JsonPropertyInfo[] written) => FindShown(member.Member) is { } field
        && Unnamed.Contains(field) && written.Count(one => FindShown(MemberOf(one)) == field) == 1
        && written.All(one => FindSetter(one)?.IsDefined(typeof(CompilerGeneratedAttribute)) != false);

    /// <summary>Other getters wait until the object is complete, because they may compute from members that come later.</summary>
    private bool StoresAtOnce(object owner, JsonUnsetMember member, object? value)
    {
        if (member.IsCertain) member.Store(owner, value);
        return member.IsCertain || (_triedAtOnce.Contains(member) && member.TryStore(owner, value));
    }

    private MethodInfo? FindSetter(JsonPropertyInfo of) => _contracts.SeesPrivateParts && of.AttributeProvider is PropertyInfo property
        ? property.SetMethod
            ?? property.GetMethod?.GetBaseDefinition().DeclaringType!.GetProperty(property.Name, JsonMarks.Declared)?.SetMethod
        : null;

    /// <summary>True if the value may have no way into the object, because it can't be created, or its field is unknown.</summary>
    private bool MustMatch(JsonUnsetMember member)
    {
        if (IsBlind(member) || (member.HasPlace && !CanRead(member.Property))) return true;
        return !member.IsCertain && (IsCopied ? Unshown : FindHidden()) is not null;
    }

    private bool IsPassedOver(JsonPropertyInfo property)
    {
        MemberInfo member = MemberOf(property);
        bool isByChoice = member is PropertyInfo { SetMethod.IsPublic: true } or FieldInfo { IsInitOnly: false }
            || member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition == JsonIgnoreCondition.WhenReading;
        bool ignoresReadOnly = member is FieldInfo ? _contract.Options.IgnoreReadOnlyFields : _contract.Options.IgnoreReadOnlyProperties;
        bool hasOwnCondition = property.ShouldSerialize is not null || member.IsDefined(typeof(JsonIgnoreAttribute));
        bool isWritten = !ignoresReadOnly || IsCollection(property) || hasOwnCondition;
        bool isRead = property.Set is not null || Creation.Takes(property);
        return isWritten && !isRead && !isByChoice;
    }

    private void AddSetter(JsonUnsetMember member, bool isStrict)
    {
        JsonPropertyInfo property = member.Property;
        (JsonTypeInfo? ofValue, bool canRead) = (_contracts.Peek(property.PropertyType), CanRead(property));
        // The application's converter for a member without a setter may only write.
        bool converterReads = member.Setter is not null || JsonDetour.IsKnown(property.CustomConverter ?? ofValue?.Converter);
        bool isSafe = canRead && converterReads && property.PropertyType != typeof(object);
        bool isPopulated = (property.ObjectCreationHandling ?? _contract.PreferredPropertyObjectCreationHandling
            ?? _contract.Options.PreferredObjectCreationHandling) == JsonObjectCreationHandling.Populate;
        Lazy<JsonTypeInfo> read = new(() => JsonDetour.GetContract(_contract.Options, property.PropertyType, property.CustomConverter));
        if (isSafe || property.IsExtensionData)
        {
            property.Set = member.IsCertain ? member.Store : Take;
            if (JsonMarks.Of(member.Member, _contract.Type).IsRequired) property.IsRequired = !property.IsExtensionData;
        }
        else if (!isPopulated || property.PropertyType.IsValueType || ofValue?.Kind == JsonTypeInfoKind.None)
        {
            if (member.IsCertain) _mustMatch = [.. _mustMatch, member]; // It has data, so a value that can't be read must be there already.
            _contract.Properties[_contract.Properties.IndexOf(property)] =
                JsonDetour.CreateProperty(_contract, property.Name, JsonMetadataServices.JsonElementConverter, get: null, TakeJson);
        }

        void TakeJson(object owner, JsonElement json)
        {
            try
            {
                // A constant such as Currency { get; } = Currency.Euro must not be replaced with a copy.
                if (json.Deserialize(read.Value) is var value && !(member.IsCertain && member.Shows(owner, value))) Take(owner, value);
            }
            catch (Exception failure) when (failure is JsonException
                ? !canRead && !isStrict
                : !canRead || failure is NotSupportedException or NotImplementedException)
            {
                _waiting.GetOrCreateValue(owner).Add((member, json)); // The value can't be created, but the object may have it anyway.
            }
        }

        void Take(object owner, object? value)
        {
            if (!StoresAtOnce(owner, member, value)) _waiting.GetOrCreateValue(owner).Add((member, value));
        }
    }

    private void Complete(object owner)
    {
        if (!_waiting.TryGetValue(owner, out Values? values) || !_waiting.Remove(owner)) return; // only removing takes a lock
        Settle(owner, values);
        if (values.Find(one => _mustMatch.Contains(one.Member) && !one.Member.Shows(owner, one.Value)).Member is { } lost)
            throw JsonLosses.WouldLose(_contract.Type, lost.Member.Name);
    }

    /// <summary>Collections come first, because a lazy sum keeps its result. Of these the longest comes last, to win its field.</summary>
    private void Settle(object owner, Values values)
    {
        object?[] before = GetOrNull(ReadOthers) as object?[] ?? [];
        for (int round = 0, stored = 1; round < MaxRounds && stored > 0; round++)
        {
            stored = values.OrderBy(static one => CopyItems(one.Value)?.Length ?? int.MaxValue)
                .Count(one => !one.Member.Shows(owner, one.Value) && one.Member.TryStore(owner, one.Value, IsUnharmed));
        }

        object?[] ReadOthers() => [.. _others.Select(other => other.Get!(owner)).Select(static value => CopyItems(value) ?? value)];

        bool IsUnharmed() => before is [] || before.Zip(ReadOthers(), AreSame).All(static isSame => isSame);
    }
}
