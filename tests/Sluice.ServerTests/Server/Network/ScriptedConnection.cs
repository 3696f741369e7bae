using System.Buffers.Binary;
using System.Net;
using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;
using Sluice.Base.Transports.Memory;
using Sluice.Protocol;
using Sluice.Server.Lifecycle;
using Sluice.Server.Network;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.Tests.Server.Network;

/// <summary>One connection on a processor loop without a node. The test plays the client, the socket and the handlers.</summary>
internal sealed class ScriptedConnection : IRequestDispatcher, IColdReader, INetworkLog
{
    public const int HeaderBytes = 8;
    private const int BudgetBytes = 64 << 20;
    private const int MostSteps = 10_000;

    private static readonly SettingReader Settings = new(new ServerProperties());
    private static readonly NetworkLimits Limits = new(NetworkSettings.Read(Settings, new ListenerSettings([], [], [], "PLAINTEXT")));

    private readonly SteppingScheduler _scheduler;
    private readonly ConnectionAdmission _admission = new(descriptors: 100);
    private readonly MemoryBudget _budget = new(BudgetBytes);
    private int _lastId;

    public ScriptedConnection()
    {
        _scheduler = new SteppingScheduler(Time, new Prng(1));
        Assert.True(_admission.TryAdd(new ConnectionLimits(Settings), IPAddress.Loopback, "PLAINTEXT"));
        AddLoop("first").Assign(Socket, new ListenerBinding("PLAINTEXT", ListenerKind.Client, "", 9092));
        Pass(0);
    }

    public ManualTimeProvider Time { get; } = new();

    public ScriptedSocket Socket { get; } = new();

    public ClientConnection Connection => Socket.Owner;

    /// <summary>By default, a request stays in progress until the test completes it.</summary>
    public Action<RequestContext> Handler { get; set; } = static _ => { };

    public List<RequestContext> Started { get; } = [];

    /// <summary>After each turn in which a request has started or bytes were received: the requests so far, and the bytes left.</summary>
    public List<(int Started, long UnreadBytes)> Turns { get; } = [];

    /// <summary>The reasons for closing that were logged, and the messages of the faults.</summary>
    public List<string> Logged { get; } = [];

    /// <summary>Completes a request with a response of this size, which includes its size and its correlation id.</summary>
    public static void Answer(RequestContext context, int bytes = HeaderBytes, FileRegion? records = null)
    {
        ResponseFrame frame = context.BeginResponse();
        frame.Writer.Take(bytes - HeaderBytes).Clear();
        if (records is { } region) frame.AddRegion(region);
        context.Respond(frame);
    }

    public ProcessorLoop AddLoop(string name)
    {
        var loop = new ProcessorLoop(name, Limits, this, _admission, _budget, this) { ColdReader = this };
        loop.Start(_scheduler, new MemoryNetwork().Host("node"), new LaneSettings(name), static (_, failure) => throw failure);
        return loop;
    }

    /// <summary>Lets requests arrive together. Their correlation ids count from 1.</summary>
    public void Send(ApiKey key, int count = 1, int bytes = HeaderBytes)
    {
        for (int i = 0; i < count; i++)
        {
            byte[] frame = new byte[sizeof(int) + bytes];
            BinaryPrimitives.WriteInt32BigEndian(frame, bytes);
            BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(4), (short)key);
            BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(8), ++_lastId);
            Socket.Add(frame);
        }

        OnLoop(() => Connection.OnSocketReady(Readiness.Readable));
    }

    public void SendRaw(params byte[] bytes)
    {
        Socket.Add(bytes);
        OnLoop(() => Connection.OnSocketReady(Readiness.Readable));
    }

    /// <summary>Runs the action on the connection's loop, and then all that follows from it.</summary>
    public void OnLoop(Action action)
    {
        Connection.Loop.Lane.Post(_ => action());
        Pass(0);
    }

    public void Pass(int milliseconds) =>
        Assert.True(milliseconds == 0 ? _scheduler.RunUntilIdle(MostSteps) : _scheduler.RunFor(milliseconds, MostSteps));

    public void UseUpBudget() => _budget.Add(BudgetBytes);

    public void FreeBudget() => _budget.Add(-BudgetBytes);

    void IRequestDispatcher.Dispatch(RequestContext context)
    {
        context.ApiVersion = (short)(context.ApiKey == ApiKey.ListGroups ? 0 : 4);
        context.CorrelationId = BinaryPrimitives.ReadInt32BigEndian(context.Frame.Span[4..]);
        Started.Add(context);
        Handler(context);
    }

    void IRequestDispatcher.OnEndOfStep(Lane lane)
    {
        (int, long) turn = (Started.Count, Socket.UnreadBytes);
        if (turn != Turns.LastOrDefault()) Turns.Add(turn);
    }

    void IColdReader.Read(IColdRead read) => throw new NotSupportedException();

    void INetworkLog.OnClosed(ListenerBinding listener, EndPoint remote, CloseCause cause) => Logged.Add($"{cause.Reason}");

    void INetworkLog.OnFailed(ListenerBinding listener, EndPoint remote, Exception exception) => Logged.Add(exception.Message);

    void INetworkLog.OnOpened(ListenerBinding listener, EndPoint remote)
    {
    }

    void INetworkLog.OnPaused(ListenerBinding listener, bool outOfDescriptors) => throw new NotSupportedException();
}
