using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Sluice.Serialization.Json;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>Each of the <see cref="JsonShapes"/> has the bytes of System.Text.Json, and is read back, or is refused.</summary>
[Trait("Category", "Slow")]
public sealed class JsonShapesTests
{
    private static readonly JsonSerializerOptions Plain = new(JsonSerializerOptions.Web) { IncludeFields = true };

    [Fact]
    public void With_reflection_only_a_value_within_a_private_array_may_be_lost() =>
        Check(JsonSerializerOptions.Web, seesPrivateParts: true, mayRefuse: IsOverHolder, applies: static (_, _) => true);

    [Fact]
    public void With_source_generation_the_same_holds() =>
        Check(CreateGenerated(), seesPrivateParts: true, mayRefuse: IsOverHolder, applies: static (_, isGenerated) => isGenerated);

    [Fact]
    public void Without_private_members_nothing_is_lost_in_silence() => Check(
        CreateGenerated(),
        seesPrivateParts: false,
        mayRefuse: static name => name[..4] is not ("Sett" or "Init"),
        applies: static (_, isGenerated) => isGenerated);

    private static bool IsOverHolder(string name) => name.StartsWith("OverHolder", StringComparison.Ordinal);

    private static JsonSerializerOptions CreateGenerated()
    {
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web) { TypeInfoResolver = JsonShapes.Context };
        options.MakeReadOnly();
        return options;
    }

    private static void Check(
        JsonSerializerOptions options, bool seesPrivateParts, Func<string, bool> mayRefuse, Func<string, bool, bool> applies)
    {
        var contracts = new JsonContracts(options, withFields: true) { SeesPrivateParts = seesPrivateParts };
        MethodInfo roundTrip = typeof(JsonShapesTests).GetMethod(nameof(RoundTrip), BindingFlags.NonPublic | BindingFlags.Static)!;
        List<string> problems = [];
        var shapes = JsonShapes.All.Where(shape => applies(shape.Name, shape.IsGenerated)).ToList();
        foreach ((string name, Type type, object sample, _) in shapes)
        {
            try
            {
                roundTrip.MakeGenericMethod(type).Invoke(null, BindingFlags.DoNotWrapExceptions, null, [contracts, sample], null);
            }
            catch (Exception failure)
            {
                bool isNamed = failure.Message.Contains("value of Value.", StringComparison.Ordinal)
                    || failure.Message.Contains("field _all", StringComparison.Ordinal);
                if (!mayRefuse(name) || !isNamed) problems.Add($"{name} in {type.Name}: {failure.Message}");
            }
        }
        Assert.True(problems.Count == 0 && shapes.Count > 40, string.Join('\n', problems));
    }

    private static void RoundTrip<T>(JsonContracts contracts, T sample)
    {
        var serde = new JsonSerde<T>(contracts.Whole.GetTypeInfo<T>(), contracts, findSerde: null, hasSchema: true);
        byte[] written = serde.Serialize(sample);
        Assert.Equal(JsonSerializer.Serialize(sample, Plain), Encoding.UTF8.GetString(written));
        Assert.Equal(Encoding.UTF8.GetString(written), JsonSerializer.Serialize(serde.Deserialize(written), Plain));
    }
}
