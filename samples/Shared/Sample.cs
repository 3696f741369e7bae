using System.Data.Common;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Samples;

/// <summary>Gives a sample what a real application gets from its operators: a broker and a database.</summary>
public sealed class Sample : IAsyncDisposable
{
    private readonly string _directory;
    private readonly bool _keepsData;
    private DbDataSource? _database;

    private Sample(string[] args)
    {
        Builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            Args = [.. args.Select(static word => word == "--load" ? "--load=true" : word)],
            ContentRootPath = AppContext.BaseDirectory,
        });
        Builder.Logging.AddSimpleConsole(static console => console.SingleLine = true);
        Builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
        Builder.Logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None); // or each request starts an Activity
        Builder.Logging.AddFilter("Microsoft.AspNetCore.Http.RequestDelegateFactory", LogLevel.Debug); // says why a request gets 400
        Builder.Logging.AddFilter("Microsoft.Extensions.Hosting", LogLevel.Critical); // or a failed start is printed twice
        Builder.WebHost.UseSockets(static sockets => sockets.WaitForDataBeforeAllocatingBuffer = false); // saves a system call

        string? data = Builder.Configuration["data"];
        _keepsData = data is not null;
        _directory = (data is null ? Directory.CreateTempSubdirectory("sluice-sample-") : Directory.CreateDirectory(data)).FullName;
    }

    /// <summary>The usual builder, with the broker's address in <c>ConnectionStrings:kafka</c>.</summary>
    public WebApplicationBuilder Builder { get; }

    /// <summary>Where a streams application keeps the local copies of its state.</summary>
    public string StateDirectory => Path.Combine(_directory, "state");

    public bool UsesPostgreSql => Builder.Configuration["postgres"] is not null;

    /// <summary>The database that <c>--postgres</c> names, or else a file of SQLite.</summary>
    public DbDataSource Database => _database ??= UsesPostgreSql ? CreatePostgreSql() : CreateSqlite();

    /// <summary>The sample's own broker, or null if <c>--kafka</c> names another.</summary>
    internal OwnBroker? Broker { get; private set; }

    /// <summary>Reads the command line, and starts a broker if it names none.</summary>
    public static async Task<Sample> StartAsync(string[] args)
    {
        Usage.Check(args);
        AppDomain.CurrentDomain.UnhandledException += Usage.OnUnhandledException;
        var sample = new Sample(args);
        ConfigurationManager settings = sample.Builder.Configuration;
        if (settings["kafka"] is null) sample.Broker = await OwnBroker.StartAsync(Path.Combine(sample._directory, "sluice"));
        settings["ConnectionStrings:kafka"] = sample.Broker?.Address ?? settings["kafka"];
        return sample;
    }

    /// <summary>Serves the page in wwwroot, and what its buttons need.</summary>
    /// <param name="app">The application.</param>
    /// <param name="state">Returns what the page shows. It is called four times a second for each open page.</param>
    /// <param name="check">Checks what the sample promises. The load may be running.</param>
    /// <param name="load">Sends requests to this address until it is canceled.</param>
    public void MapPage<TState>(
        WebApplication app,
        Func<CancellationToken, Task<TState>> state,
        Func<CancellationToken, Task<Verdict>> check,
        Func<Uri, CancellationToken, Task> load) =>
        new Page<TState>(app, Broker, new LoadSwitch(app, load), state).Map(check);

    public async ValueTask DisposeAsync()
    {
        if (Broker is not null) await Broker.DisposeAsync();
        if (_database is not null) await _database.DisposeAsync();
        SqliteConnection.ClearAllPools();
        if (!_keepsData) Directory.Delete(_directory, recursive: true);
    }

    private NpgsqlDataSource CreatePostgreSql()
    {
        try
        {
            return NpgsqlDataSource.Create(Builder.Configuration["postgres"]!);
        }
        catch (ArgumentException wrong)
        {
            throw new FormatException("--postgres must have the form \"Host=localhost;Username=me;Password=secret\".", wrong);
        }
    }

    private DbDataSource CreateSqlite()
    {
        var file = new SqliteConnectionStringBuilder { DataSource = Path.Combine(_directory, "sample.db") };
        DbDataSource source = SqliteFactory.Instance.CreateDataSource(file.ConnectionString);
        using DbCommand command = source.CreateCommand("pragma journal_mode = wal"); // so that readers don't wait for the writer
        command.ExecuteNonQuery();
        return source;
    }
}
