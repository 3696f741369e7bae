using Sluice.Operations.Records;
using Sluice.Operations.Schemas;

namespace Sluice.Pipes.Sinks;

/// <summary>What a sink pipe reads, and how.</summary>
/// <param name="Kind">The command, such as <c>to-postgres</c>.</param>
/// <param name="Topic">The topic.</param>
/// <param name="Keys">How to decode the keys.</param>
/// <param name="Values">How to decode the values.</param>
/// <param name="OpenSchemas">Is called when a record names a schema. It must always return the same cache.</param>
internal sealed record SinkOptions(string Kind, string Topic, FieldFormat Keys, FieldFormat Values, Func<SchemaCache> OpenSchemas)
{
    public required bool HasDeadLetters { get; init; }

    /// <summary>Null for a sink that can't tell its places apart.</summary>
    public SinkIdentity? Identity { get; init; }

    /// <summary>Checks the receiving side, and opens it. In a dry run, it must create nothing.</summary>
    public required Func<SinkTopic, Task<ISink>> OpenSinkAsync { get; init; }

    /// <summary>Describes a passing failure of the receiving side, and returns null for all other exceptions.</summary>
    public required Func<Exception, string?> DescribeOutage { get; init; }
}
