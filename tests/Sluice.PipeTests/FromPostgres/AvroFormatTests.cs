using System.Net;
using System.Text;
using Sluice.Operations.Schemas;
using Sluice.Pipes.FromPostgres.Records;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

/// <summary>The bytes of a source's records in Avro, and the schemas that it registers. "[2]" stands for the byte 2.</summary>
public sealed class AvroFormatTests : IDisposable
{
    private readonly List<string> _requests = [];

    private RegistryAccess Registry => field ??= new(
        new RegistryLink { Url = "http://127.0.0.1", CreateHandler = () => new EmptyRegistry(_requests), Timeout = SluiceProgram.Patience },
        static () => throw new NotSupportedException());

    public void Dispose() => Registry.Dispose();

    [Theory, InlineData(0u, "[8]true[0]"), InlineData(1u, "[10]false[2][2]")]
    public async Task A_record_has_the_form_of_the_reference(uint transactionId, string origin)
    {
        var row = new Row();
        row.ReadCopyLine("3\tx"u8);
        var change = new RowChange(RowChange.Update, Time: 5) { Before = row, After = row, TransactionId = transactionId, Lsn = 6 };

        string record = await WriteAsync(Create(new("v", ValueKind.Text)), change);

        const string Rows = "[2][2][6][0]" + "[2][2][6][2][2]x", Source = "[20]postgresql[8]shop[4]db[2]s[2]t[10]";
        Assert.Equal($"[0][0][0][0][2][2][6] [0][0][0][0][3]{Rows}{Source}{origin}[12][2]u[16]", record);
    }

    [Theory]
    [InlineData("Text", ' ', false), InlineData("Bytes", ' ', false), InlineData("Bytes", ',', true), InlineData("Int32", ' ', true)]
    public async Task A_column_gets_a_branch_for_the_placeholder_once_unless_its_own_type_holds_it(string kind, char delimiter, bool widens)
    {
        AvroFormat format = Create(new("v", Enum.Parse<ValueKind>(kind)) { Delimiter = (byte)(delimiter == ' ' ? 0 : delimiter) });
        var row = new Row();
        row.ReadCopyLine("3"u8);
        row.Add(Cell.Unavailable, length: 0);
        var change = new RowChange(RowChange.Create, Time: 5) { After = row };

        Assert.Contains($"[2][6][{(widens ? 4 : 2)}]8__debezium_unavailable_value[20]", await WriteAsync(format, change));
        Assert.True(format.TryWrite(change, nowMs: 8, new(), new()));
        Assert.Equal(widens ? 2 : 1, _requests.Count(static request => request == "POST shop.s.t-value"));
    }

    [Fact]
    public async Task The_key_of_a_truncation_is_registered_when_the_first_one_comes_and_a_stop_registers_nothing()
    {
        AvroFormat format = Create(new("v", ValueKind.Text));
        var (row, truncation, stopped) = (new Row(), new RowChange(RowChange.Truncate, Time: 5), new CancellationToken(canceled: true));
        row.ReadCopyLine("3\tx"u8);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => AvroFormat.FindLatestAsync(Registry, "shop.s.t", stopped));
        await WriteAsync(format, new RowChange(RowChange.Create, Time: 5) { After = row });
        Assert.False(format.TryWrite(truncation, nowMs: 8, new(), new()));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => format.PrepareAsync(stopped));

        Assert.StartsWith("[0][0][0][0][4] [0][0][0][0][3][0][0][20]", await WriteAsync(format, truncation));
        Assert.Equal(["GET shop.s.t-value", "POST shop.s.t-key", "POST shop.s.t-value", "POST shop.s.t-truncation"], _requests);
    }

    private static async Task<string> WriteAsync(AvroFormat format, RowChange change)
    {
        for (int attempt = 0; attempt < 3; attempt++)
        {
            var (key, value) = (new ByteBuffer(), new ByteBuffer());
            if (format.TryWrite(change, nowMs: 8, key, value)) return $"{Show(key)} {Show(value)}";
            await format.PrepareAsync(CancellationToken.None);
        }
        return "The format asks for schemas for ever.";

        static string Show(ByteBuffer bytes) =>
            string.Concat(bytes.Span.ToArray().Select(static one => one < ' ' ? $"[{one}]" : $"{(char)one}"));
    }

    private AvroFormat Create(Column second) =>
        new(new TableShape("shop", "db", new("s", "t"), [new("id", ValueKind.Int32), second], [0]), Registry);

    /// <summary>Knows no subject, and gives each schema the number of its request as its id.</summary>
    private sealed class EmptyRegistry(List<string> requests) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            requests.Add($"{request.Method} {request.RequestUri!.Segments[2].TrimEnd('/')}");
            bool isPost = request.Method == HttpMethod.Post;
            string body = isPost ? $$"""{"id":{{requests.Count}}}""" : """{"error_code":40401,"message":"No such subject."}""";
            return Task.FromResult(new HttpResponseMessage(isPost ? HttpStatusCode.OK : HttpStatusCode.NotFound)
            {
                Content = new StringContent(body, Encoding.UTF8, "application/json"),
            });
        }
    }
}
