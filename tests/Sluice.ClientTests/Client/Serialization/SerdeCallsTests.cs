using System.Buffers;
using Sluice.Protocol;
using Sluice.Serialization;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>Serializing outside of a producer, as the outbox and recurring jobs do.</summary>
public sealed class SerdeCallsTests
{
    private static readonly SerializationContext Context = new(MessageComponentType.Value, "t");

    [Theory]
    [InlineData(0, true)]
    [InlineData(8, true)]
    [InlineData(9, false)]
    public async Task A_serializer_gets_eight_chances_to_become_ready(int preparations, bool succeeds)
    {
        var serdes = new SerdeRegistry();
        serdes.Add(new SlowSerde(preparations));
        byte[]? bytes = null;

        Exception? failure = await Record.ExceptionAsync(async () => bytes = await serdes.SerializeAsync("text", Context, default));

        Assert.Equal((succeeds, !succeeds), (bytes is [7], failure is NotReadyException));
        Assert.Null(await serdes.SerializeAsync<string>(null, Context, default));
    }

    private sealed class SlowSerde(int preparations) : ISerde<string>
    {
        private int _prepared;

        public void Serialize(string data, IBufferWriter<byte> writer, SerializationContext context)
        {
            writer.Write<byte>([7]);
            if (_prepared < preparations) throw new UnpreparedException(() => _prepared++);
        }

        public string Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) => throw new NotSupportedException();
    }

    private sealed class UnpreparedException(Action prepare) : NotReadyException(new Error(ErrorCode.ResourceNotFound, "", ""))
    {
        public override Task PrepareAsync(CancellationToken cancellationToken = default) => Task.Run(prepare, cancellationToken);
    }
}
