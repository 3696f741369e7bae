using Sluice.Operations.Schemas;
using Sluice.Schemas;
using Xunit;

namespace Sluice.CliTests.Schemas;

/// <summary>What people are shown has a fixed limit. A reader that must store each value gets one that grows with the payload.</summary>
public sealed class PayloadLimitTests
{
    private static readonly DecodedField Text = new() { Schema = SchemaParser.Parse(SchemaLanguage.Avro, "\"string\"", []) };

    [Fact]
    public void A_value_of_more_than_16_MiB_is_not_shown_but_can_be_stored_whole()
    {
        byte[] payload = new byte[4 + (16 << 20)];
        payload.AsSpan().Fill((byte)'a');
        ReadOnlySpan<byte> lengthOf16MiB = [0x80, 0x80, 0x80, 0x10];
        lengthOf16MiB.CopyTo(payload);

        SchemaException refusal = Assert.Throws<SchemaException>(() => Decode(JsonView.Shown, payload));

        Assert.Equal("It has more than 16 MiB.", refusal.Message);
        Assert.Equal((16 << 20) + "\"\"".Length, Decode(JsonView.Whole, payload).Json.Length);
    }

    private static DecodedField Decode(JsonView view, byte[] payload) =>
        new PayloadDecoder(view).Decode(Text, payload, payloadStart: 0, messagePath: default);
}
