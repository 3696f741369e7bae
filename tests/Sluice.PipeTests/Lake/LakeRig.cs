using System.Collections;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Parquet;
using Parquet.Serialization;
using Sluice.Operations.Records;
using Sluice.Operations.Reporting;
using Sluice.Operations.Schemas;
using Sluice.Pipes;
using Sluice.Pipes.Lake;
using Sluice.Pipes.Sinks;
using Sluice.Schemas;
using Sluice.Storage.Disks;
using Sluice.Storage.Remote;

namespace Sluice.PipeTests.Lake;

/// <summary>A table in a folder, sinks for it that need no cluster, and a reader that shares no code with them.</summary>
internal sealed class LakeRig : IDisposable, IReporter
{
    private readonly TemporaryDirectory _directory = new();

    public string Folder => _directory["table"].Replace('\\', '/');

    public List<string> Warnings { get; } = [];

    public List<string> Messages { get; } = [];

    /// <summary>The keys that the sinks have read, and the folders that they have listed.</summary>
    public List<string> Reads { get; } = [];

    /// <summary>Stands between the sinks and the folder. It gets the key, and the write that it may carry out.</summary>
    public Func<string, Func<bool>, bool> OnCreate { get; set; } = static (_, create) => create();

    public bool IsStoreClosed { get; private set; }

    public string[] DataFiles => Directory.GetFiles(Folder, "*.parquet");

    /// <summary>The actions of all commits that the log has, in their order.</summary>
    public JsonNode[] Actions =>
        [.. Directory.GetFiles(LogFile(""), "*.json").Order().SelectMany(File.ReadLines).Select(static line => JsonNode.Parse(line)!)];

    /// <summary>Like all JSON in these tests, the schema has ' in place of ".</summary>
    public static LocalSchema Schema(string file, string text) => LocalSchema.Parse(file, Json(text), static _ => null, static () => []);

    public static string Json(string text) => text.Replace('\'', '"');

    public static LocalSchema Avro(string fields) => Schema("a.avsc#bare", $"{{'type':'record','name':'R','fields':[{fields}]}}");

    public static Refusal? Add(ISink sink, long offset, object? value, LocalSchema? schema = null) =>
        sink.Add(Decode(offset, value, schema));

    /// <summary>A value with a schema is encoded first, unless it is given as bytes or the schema is JSON Schema.</summary>
    public static DecodedRecord Decode(long offset, object? value, LocalSchema? schema)
    {
        byte[] bytes = value as byte[] ?? Encoding.UTF8.GetBytes(Json(value as string ?? ""));
        if (value is string && schema is { Parsed.Language: not SchemaLanguage.Json })
        {
            var payload = new System.Buffers.ArrayBufferWriter<byte>();
            schema.Parsed.Encode(JsonElement.Parse(bytes), schema.MessagePath, payload);
            bytes = payload.WrittenSpan.ToArray();
        }
        FieldFormat values = schema is null ? FieldFormat.Auto : FieldFormat.Of(schema);
        var decoder = new RecordDecoder(
            "in", default, static () => throw new InvalidOperationException(), FieldFormat.Stored, values, JsonView.Whole);
        return decoder.Decode(new StoredRecord
        {
            Topic = "in", Offset = offset, KeyIsNull = true, Value = bytes, ValueIsNull = value is null, Headers = new(new Headers()),
        });
    }

    public static Task CommitAsync(ISink sink, long? from, long to) =>
        sink.CommitAsync([new PositionMove(0, from, new SinkPosition(to, new Uuid(1, 2), LeaderEpoch: 7))], CancellationToken.None);

    /// <summary>Returns some columns of each row of a Parquet file. A struct shows only its fields that are not null.</summary>
    public static async Task<string[]> ReadFileAsync(string path, params string[] columns)
    {
        await using FileStream file = File.OpenRead(path);
        var read = await ParquetSerializer.DeserializeUntypedAsync(file, new ParquetOptions { UseBigDecimal = true });
        return [.. read.Data.Select(row => string.Join('|', columns.Select(name => Show(row.GetValueOrDefault(name)))))];
    }

    /// <summary>Commits each offset by itself.</summary>
    public static async Task AppendAsync(ISink sink, long from, long to)
    {
        for (long offset = from; offset < to; offset++)
        {
            Add(sink, offset, $"v{offset}");
            await CommitAsync(sink, offset == 0 ? null : offset, offset + 1);
        }
    }

    /// <summary>Returns the columns of the values in a table's schema, such as <c>id:long tags:[string]</c>.</summary>
    public static string DescribeColumns(string schema)
    {
        string all = Describe(JsonNode.Parse(schema, documentOptions: new JsonDocumentOptions { MaxDepth = 256 })!);
        return all[1..all.IndexOf("_partition:", StringComparison.Ordinal)].TrimEnd();

        static string Describe(JsonNode type) => type is JsonValue ? type.ToString() : (string?)type["type"] switch
        {
            "struct" => $"({string.Join(' ', type["fields"]!.AsArray().Select(static one => $"{one!["name"]}:{Describe(one["type"]!)}"))})",
            "array" => $"[{Describe(type["elementType"]!)}]",
            _ => $"<{Describe(type["keyType"]!)},{Describe(type["valueType"]!)}>",
        };
    }

    public Task<ISink> OpenAsync(bool isDryRun = false, long fileBytes = 128 << 20, bool isRetry = false)
    {
        var pipe = new PipeContext("p", new PipeReport(this), TimeProvider.System, default)
        {
            IsDryRun = isDryRun, EndsWhenCaughtUp = false,
        };
        if (isRetry) pipe.Report.OnRetry("The folder is away.");
        var target = new LakeTarget(new StoreAddress(StoreKind.Folder, Folder), () => new Store(this), TimeSpan.Zero);
        return LakeSink.OpenAsync(pipe, target with { FileBytes = fileBytes }, "in");
    }

    public string LogFile(string name) => $"{Folder}/_delta_log/{name}";

    /// <summary>Commits as another engine would.</summary>
    public void WriteCommit(long version, params string[] actions) => File.WriteAllLines(LogFile($"{version:D20}.json"), actions);

    /// <summary>Returns the rows of all files that the commits have added.</summary>
    public async Task<string[]> ReadAsync(params string[] columns)
    {
        List<string> rows = [];
        foreach (JsonNode add in Find("add")) rows.AddRange(await ReadFileAsync($"{Folder}/{add["path"]}", columns));
        return [.. rows];
    }

    public JsonNode[] Find(string kind) => [.. Actions.Select(action => action[kind]).OfType<JsonNode>()];

    public string DescribeColumns() => DescribeColumns((string)Find("metaData")[^1]["schemaString"]!);

    public void Dispose() => _directory.Dispose();

    void IReporter.Say(string text) => Messages.Add(text);

    void IReporter.Warn(string text) => Warnings.Add(text);

    IDisposable IReporter.WaitFor(string what) => throw new NotSupportedException();

    ILongWork IReporter.ShowWork(string what, Func<double, string> formatAmount) => throw new NotSupportedException();

    int IReporter.Report(CommandFailedException failure) => throw failure;

    CommandFailedException? IReporter.Explain(Exception e) => null;

    private static string Show(object? value) => value switch
    {
        null => "null",
        string text => text,
        double.NaN => double.IsNegative((double)value) ? "-NaN" : "+NaN",
        float.NaN => float.IsNegative((float)value) ? "-NaN" : "+NaN",
        byte[] bytes => $"x{Convert.ToHexString(bytes)}",
        DateTime time => time.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFF", CultureInfo.InvariantCulture),
        IDictionary map =>
            $"({string.Join(' ', from object key in map.Keys where map[key] is not null select $"{key}={Show(map[key])}")})",
        IEnumerable items => $"[{string.Join(' ', items.Cast<object?>().Select(Show))}]",
        _ => string.Create(CultureInfo.InvariantCulture, $"{value}"),
    };

    private sealed class Store(LakeRig rig) : IConditionalStore
    {
        private readonly FolderStore _folder = new(new PortableDisk(), rig.Folder);

        public bool TryCreate(string key, Stream content) => rig.OnCreate(key, () => _folder.TryCreate(key, content));

        public void Write(string key, Stream content) => _folder.Write(key, content);

        public int Read(string key, long position, Span<byte> buffer)
        {
            if (position == 0) rig.Reads.Add(key);
            return _folder.Read(key, position, buffer);
        }

        public IReadOnlyList<RemoteEntry> List(string folder)
        {
            rig.Reads.Add(folder);
            return _folder.List(folder);
        }

        public void Delete(string key) => _folder.Delete(key);

        public void Dispose()
        {
            _folder.Dispose();
            rig.IsStoreClosed = true;
        }
    }
}
