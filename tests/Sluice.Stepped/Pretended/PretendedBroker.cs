using System.Net;
using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Metadata.Health;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Quorum.Registration;
using Sluice.Server.Settings;

namespace Sluice.Stepped.Pretended;

/// <summary>
/// The lives of one pretended broker: it registers, sends heartbeats, and stops. Owned by the quick lane. Any thread may start, stop and
/// silence it, and ask for its state.
/// </summary>
internal sealed class PretendedBroker : LaneTimer
{
    private const int HeartbeatMs = 2_000;

    private readonly PretendedBrokers _fleet;
    private readonly BrokerSettings _settings;
    private readonly ControllerLine _line;
    private readonly PretendedPort _port;
    private readonly MetadataFetcher _fetcher;
    private volatile PretendedState _state;
    private long _epoch = -1;
    private long _cleanlyStoppedEpoch = -1;
    private ulong _life;
    private bool _isAsking;
    private Instant _heartbeatDue;

    public PretendedBroker(PretendedBrokers fleet, int id)
    {
        (_fleet, Id) = (fleet, id);
        _line = new ControllerLine(fleet, fleet.QuickLane);
        _port = new PretendedPort(fleet, this);
        _settings = ReadSettings();
        _fetcher = new MetadataFetcher(fleet, id, () => IsUp && fleet.AreFetching);
        Probes = new PretendedProbes(fleet, _settings);
        fleet.LogLane.Post(_fetcher.Fire);
        fleet.QuickLane.Post(lane =>
        {
            _port.Open();

            // Real brokers don't tick together either.
            lane.Arm(this, lane.Now.PlusMs(id * 50 % HealthLimits.TickMs));
        });
    }

    public int Id { get; }

    public int Zone => (Id - PretendedBrokers.FirstId) % PretendedBrokers.Zones;

    public PretendedState State => _state;

    public bool IsUp => _state is PretendedState.Running or PretendedState.Stopping;

    /// <summary>That of its registration, or −1.</summary>
    public long Epoch => Volatile.Read(ref _epoch);

    /// <summary>True if it runs, and the metadata has this life as unfenced.</summary>
    public bool IsActive => _fleet.Image.Cluster.Broker(Id) is { IsActive: true } known && RunsAs(known.Epoch);

    public long FetchedOffset => _fetcher.EndOffset;

    /// <summary>When it was last up.</summary>
    public Instant UpAt { get; private set; }

    public PretendedProbes Probes { get; }

    public static Uuid DirectoryOf(int id) => new(0xD1, (ulong)id);

    public bool RunsAs(long epoch) => _state == PretendedState.Running && Epoch == epoch;

    /// <summary>Begins a new life.</summary>
    public void Start() => _fleet.QuickLane.Post(_ =>
    {
        Disconnect();
        _cleanlyStoppedEpoch = _state == PretendedState.Stopped ? _epoch : -1;
        _life++;
        _epoch = -1;
        _state = PretendedState.Running;
    });

    public void BeginStop() => _state = PretendedState.Stopping;

    public void Silence() => _state = PretendedState.Silent;

    public void Close()
    {
        Disconnect();
        _port.Close();
    }

    public override void Fire(Lane lane)
    {
        long delayMs = lane.Now.MsSince(Due);
        if (delayMs >= HealthLimits.LateMs / 3) _fleet.LateTicks++;

        // Each keeps its phase. Otherwise all would tick together after one pause of the lane.
        lane.Arm(this, Due.PlusMs(((delayMs / HealthLimits.TickMs) + 1) * HealthLimits.TickMs));
        if (!IsUp) return;
        UpAt = lane.Now;
        if (_fleet.Setup.SendsProbes) Probes.Tick(delayMs);
        _line.LeaveFormerLeader();
        if (_isAsking) return;
        if (_epoch < 0) Register();
        else if (_heartbeatDue <= lane.Now || !IsActive) SendHeartbeat(lane.Now);
    }

    private void Register()
    {
        var registration = new NodeRegistration(_settings, new Uuid(_life, (ulong)Id), new Dictionary<string, IPEndPoint>());
        var request = registration.CreateBrokerRequest(_fleet.Setup.ClusterId, _cleanlyStoppedEpoch, [DirectoryOf(Id)]);
        _isAsking = true;
        _line.Ask<BrokerRegistrationResponse>(ApiKey.BrokerRegistration, request, response =>
        {
            _isAsking = false;
            if (response is { ErrorCode: 0 }) _epoch = response.BrokerEpoch;
        });
    }

    private void SendHeartbeat(Instant now)
    {
        var request = new BrokerHeartbeatRequest
        {
            BrokerId = Id,
            BrokerEpoch = _epoch,
            CurrentMetadataOffset = _fleet.Image.Provenance.Offset,
            WantShutDown = _state == PretendedState.Stopping,
            HasVitals = _fleet.Setup.SendsProbes,
        };
        _isAsking = true;
        _line.Ask<BrokerHeartbeatResponse>(ApiKey.BrokerHeartbeat, request, response =>
        {
            _isAsking = false;
            if (response?.ErrorCode == (short)ErrorCode.StaleBrokerEpoch) _epoch = -1;
            if (response is not { ErrorCode: 0 }) return;
            _heartbeatDue = now.PlusMs(HeartbeatMs);
            if (!response.ShouldShutDown || !request.WantShutDown) return;
            _state = PretendedState.Stopped;
            Disconnect();
        });
    }

    private void Disconnect()
    {
        _line.Close();
        _port.DropConnections();
        Probes.Close();
    }

    private BrokerSettings ReadSettings()
    {
        PretendedSetup setup = _fleet.Setup;
        var properties = new ServerProperties();
        Set("process.roles", "broker");
        Set("node.id", $"{Id}");
        Set("broker.rack", $"zone-{Zone}");
        Set("listeners", $"{PretendedBrokers.Listener}://{setup.Host}:{_port.Number}");
        Set("controller.listener.names", "CONTROLLER");
        Set("controller.quorum.voters", string.Join(',', setup.Controllers.Select(static one => $"{one.Id}@{one.Host}:{one.Port}")));
        return BrokerSettings.Read(properties, setup.Host);

        void Set(string name, string value) => properties.Set(name, value, "test");
    }
}
