using Sluice.Registry.Rules;
using Sluice.Registry.State;
using Xunit;

namespace Sluice.RegistryTests;

public sealed class SchemaReaderTests
{
    [Fact]
    public void Only_large_schemas_wait_for_a_request_that_holds_one()
    {
        using var holder = new SchemaReader(RegistryState.Empty, CancellationToken.None);
        using var patient = new SchemaReader(RegistryState.Empty, CancellationToken.None);
        Parse(holder, 100_000);
        Parse(patient, 100);

        using var soon = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));
        using var impatient = new SchemaReader(RegistryState.Empty, soon.Token);
        Assert.Throws<OperationCanceledException>(() => Parse(impatient, 100_000));

        holder.Dispose();
        Parse(patient, 100_000);
    }

    private static void Parse(SchemaReader reader, int chars) =>
        reader.Parse(new SchemaBody(SchemaBody.Avro, "\"int\"".PadRight(chars), []), Subjects.DefaultContext);
}
