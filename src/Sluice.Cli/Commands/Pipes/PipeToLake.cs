using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.CloudStores;
using Sluice.Operations.Records;
using Sluice.Pipes;
using Sluice.Pipes.Lake;
using Sluice.Storage.Disks;
using Sluice.Storage.Remote;

namespace Sluice.Cli.Commands.Pipes;

/// <summary><c>sluice pipe to-lake</c>.</summary>
internal sealed class PipeToLake : SinkCommand
{
    public const string Kind = "to-lake";

    private readonly Option<string> _url =
        Define<string>("--url", "The table: a folder, file:///PATH, s3://BUCKET/PREFIX, or azure://ACCOUNT/CONTAINER/PREFIX.", "URL");

    private readonly Option<string> _every = Define<string>("--every", "How long records wait for a commit (default: 1m).", "DURATION");
    private readonly Option<string?> _settings = StorePlace.DefineSettings();

    public PipeToLake()
        : base(Kind, "Appends a topic's records to a Delta Lake table in a folder, S3 or Azure.")
    {
        _url.Required = true;
        AddSinkOptions(_url, _every, _settings);
        Examples =
        [
            new("Keep the history of a topic in S3", "sluice pipe to-lake history --topic clicks --url s3://lake/clicks --every 1m"),
            new("Write what is there to a folder", "sluice pipe to-lake history --topic clicks --url lake/clicks --until-caught-up"),
        ];
    }

    /// <summary>A table has the bytes of the keys, so their schemas must not need a registry.</summary>
    protected override FieldFormat DefaultKeys => FieldFormat.Stored;

    protected override async Task RunPipeAsync(CommandRun run, PipeContext pipe)
    {
        TimeSpan every = InputText.ParseDuration(_every.Name, run.Get(_every) ?? "1m");
        if (every > TimeSpan.FromDays(1)) throw CommandFailedException.Usage("--every must be at most 1d.");
        StoreAddress address = StorePlace.Locate(run.Get(_url)!, run.Get(_settings), "A table");
        var target = new LakeTarget(address, () => OpenStore(address), every);
        try
        {
            // After its start, the pipe waits out each failure of the store, because a full disk or an expired login passes too.
            await RunSinkAsync(
                run, pipe, target.Url, (topic, _) => LakeSink.OpenAsync(pipe, target, topic.Name), static e => (e as IOException)?.Message,
                place: target.Url.TrimEnd('/'));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            string advice = address.Kind == StoreKind.Folder
                ? "The pipe needs a folder in which it can create files and hard links."
                : "Check --url, the endpoint and keys in --store-config, and the rights to list, read, write and delete objects.";
            throw new CommandFailedException($"{e.Message}\n{advice}") { Code = ChooseExitCode(e) };
        }
    }

    private static int ChooseExitCode(Exception failure) => CloudFaults.FindStatus(failure) switch
    {
        401 or 403 => ExitCode.NotAuthorized,
        404 => ExitCode.NotFound,
        _ when failure is UnauthorizedAccessException or { InnerException: DiskException { Failure: DiskFailure.Denied } } =>
            ExitCode.NotAuthorized,
        _ => CloudFaults.MayPass(failure, wasReached: true) ? ExitCode.Unreachable : ExitCode.Failed,
    };

    private static IConditionalStore OpenStore(StoreAddress address) =>
        address.Kind == StoreKind.Folder ? new FolderStore(new PortableDisk(), address.Place) : new CloudStore(address);
}
