using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Wire;

namespace Sluice.CompatibilityTests.Responses.Rows;

/// <summary>
/// Creates a request from text such as <c>{Acks: 1, TopicData: [{Name: 't'}]}</c>. This is JSON without quotes around names, and with
/// single quotes around strings. Other fields have their defaults.
/// </summary>
internal static partial class MessageReader
{
    public static IMessage Read(string api, string fields, RowContext context)
    {
        Type type = typeof(ProduceRequest).Assembly.GetType($"{typeof(ProduceRequest).Namespace}.{api}Request", throwOnError: true)!;
        string json = FieldName().Replace(fields, "\"$1\":").Replace('\'', '"');
        using JsonDocument document = JsonDocument.Parse(json);
        return (IMessage)ReadStructure(type, document.RootElement, context);
    }

    private static object ReadStructure(Type type, JsonElement json, RowContext context)
    {
        object structure = Activator.CreateInstance(type)!;
        foreach (JsonProperty field in json.EnumerateObject())
        {
            PropertyInfo property = type.GetProperty(field.Name) ?? throw new FormatException($"{type.Name} has no field {field.Name}.");
            property.SetValue(structure, ReadValue(property.PropertyType, field.Value, context));
        }
        return structure;
    }

    private static object? ReadValue(Type type, JsonElement json, RowContext context)
    {
        if (json.ValueKind == JsonValueKind.Null) return null;
        if (type == typeof(string)) return json.GetString();
        if (type == typeof(bool)) return json.GetBoolean();
        if (type == typeof(Uuid)) return context.TopicId(json.GetString()!.Trim('$', '{', '}'));
        if (type == typeof(byte[]) && json.GetString() is ['0', 'x', .. string hex]) return Convert.FromHexString(hex);
        if (type == typeof(byte[])) return ReadBatch(json.GetString()!);
        if (typeof(IList).IsAssignableFrom(type))
        {
            var list = (IList)Activator.CreateInstance(type)!;
            foreach (JsonElement item in json.EnumerateArray()) list.Add(ReadValue(type.GetGenericArguments()[0], item, context));
            return list;
        }
        return json.ValueKind == JsonValueKind.Object
            ? ReadStructure(type, json, context)
            : Convert.ChangeType(json.GetRawText(), type, CultureInfo.InvariantCulture);
    }

    /// <summary>Creates a batch from text such as <c>n=2 pid=5 epoch=0 seq=0</c>.</summary>
    private static byte[] ReadBatch(string text)
    {
        Dictionary<string, int> numbers = text.Split(' ').Select(word => word.Split('='))
            .ToDictionary(pair => pair[0], pair => int.Parse(pair[1], CultureInfo.InvariantCulture));
        return Batches.Of(numbers["n"], new RecordBatchSettings
        {
            ProducerId = numbers.GetValueOrDefault("pid", -1),
            ProducerEpoch = (short)numbers.GetValueOrDefault("epoch", -1),
            IsTransactional = numbers.ContainsKey("txn"),
            BaseSequence = numbers.GetValueOrDefault("seq", -1),
        });
    }

    [GeneratedRegex(@"(?<=[{,]\s*)(\w+):")]
    private static partial Regex FieldName();
}
