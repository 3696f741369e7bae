using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Registry;
using Sluice.Testing;

namespace Sluice.RegistryTests;

/// <summary>A registry whose requests meet the faults of its cluster, and never time out.</summary>
internal sealed class RegistryNode(
    TestCluster cluster, string name = "registry", bool hasUsers = false, ILogger? log = null,
    SaslMechanism mechanism = SaslMechanism.Plain)
    : IAsyncDisposable
{
    private readonly RegistryService _service = new(new RegistryOptions
    {
        Connect = () => cluster.CreateClient(config => (config.ClientId, config.RequestTimeoutMs) = (name, 600_000)),
        Users = hasUsers ? new ClusterUsers(cluster.CreateClientConfig(), [mechanism], cluster.CreateClientOptions()) : null,
        TokenUsers = hasUsers ? new ClusterUsers(cluster.CreateClientConfig(), [], cluster.CreateClientOptions()) : null,
        Log = log ?? NullLogger.Instance,
        IsLocal = true,
        Time = new PatientClock(),
    });

    public RegistryService Service => _service;

    public Dictionary<string, string> Headers { get; } = [];

    /// <summary>Returns a list, or one field of an object, or the code of the error.</summary>
    public async Task<string> AskAsync(string request, string body = "", string field = "id")
    {
        RegistryResponse response = await _service.RespondAsync(new(request.Split(' ')[0], request.Split(' ')[1], Headers.GetValueOrDefault)
        {
            Body = new MemoryStream(Encoding.UTF8.GetBytes(body)),
        });
        JsonNode json = JsonNode.Parse(response.Body)!;
        return (json is JsonObject ? $"{json[field] ?? json["error_code"]}" : json.ToJsonString()).Replace('"', '\'');
    }

    public Task<string> RegisterAsync(string subject) => AskAsync($"POST /subjects/{subject}/versions", Samples.Record(subject));

    public RegistryNode As(string login)
    {
        Headers["Authorization"] = $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(login))}";
        return this;
    }

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    private sealed class PatientClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime > TimeSpan.FromSeconds(1) ? TimeSpan.FromMinutes(10) : dueTime, period);
    }
}
