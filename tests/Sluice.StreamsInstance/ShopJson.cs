using System.Text.Json.Serialization;

namespace Sluice.StreamsInstance;

[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(Total))]
[JsonSerializable(typeof(Report))]
public sealed partial class ShopJson : JsonSerializerContext;
