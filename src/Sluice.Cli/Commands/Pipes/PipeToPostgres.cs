using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Pipes;
using Sluice.Pipes.Postgres;
using Sluice.Pipes.ToPostgres;

namespace Sluice.Cli.Commands.Pipes;

/// <summary><c>sluice pipe to-postgres</c>.</summary>
internal sealed class PipeToPostgres : SinkCommand
{
    private readonly DatabaseOption _database = new() { Required = true };
    private readonly Option<string> _table = Define<string>("--table", "The table to write to, as SQL names it. It must exist.", "TABLE");
    private readonly Option<bool> _ignoresUnknown = Define<bool>("--ignore-unknown-fields", "Drops fields that have no column.");

    public PipeToPostgres()
        : base("to-postgres", "Writes a topic's records to a table of PostgreSQL: upserts, appends, or applies changes.")
    {
        _table.Required = true;
        AddSinkOptions(_database, _table, _ignoresUnknown);
        const string Start = "sluice pipe to-postgres report --database postgres://app@dw/reports --topic orders --table orders";
        Examples =
        [
            new("Keep a table up to date", Start),
            new("Check the database and the table, and change nothing", $"{Start} --dry-run"),
            new("Load what is there, and set bad records aside", $"{Start} --until-caught-up --dead-letters"),
        ];
    }

    protected override Task RunPipeAsync(CommandRun run, PipeContext pipe) => _database.UseAsync(run, pipe.Name, async database =>
    {
        var target = new PostgresTarget(database, run.Get(_table)!, run.Get(_ignoresUnknown));
        await RunSinkAsync(
            run, pipe, target.Table, (topic, _) => PostgresSink.OpenAsync(pipe, target, topic), database.DescribeOutage,
            await PostgresSink.IdentifyAsync(database, pipe.Stop));
    });
}
