using System.Globalization;
using Sluice.Base.Transports;
using Sluice.Base.Transports.Epoll;
using Sluice.Floor;

if (args.Length < 2 || !int.TryParse(args[0], out int port))
{
    Console.Error.WriteLine("Sluice.Floor PORT DIRECTORY [LOOPS=2] [TLS_PORT]   a minimal server with which brokers are compared");
    return 2;
}

int loops = args.Length > 2 ? int.Parse(args[2], CultureInfo.InvariantCulture) : 2;
ITransport transport = new EpollTransport();
var files = new FloorFiles(args[1]);
var all = new FloorLoop[loops];
for (int i = 0; i < loops; i++) all[i] = new FloorLoop(transport, files);
foreach (FloorLoop loop in all) new Thread(loop.Run) { IsBackground = true }.Start();

int? tlsPort = args.Length > 3 ? int.Parse(args[3], CultureInfo.InvariantCulture) : null;
using IListener? tlsListener = tlsPort is null ? null : transport.Listen("127.0.0.1", tlsPort.Value, 128);
using IListener listener = transport.Listen("127.0.0.1", port, 128);
Console.WriteLine($"floor listens on 127.0.0.1:{listener.Local.Port}, pid {Environment.ProcessId}");
new FloorAcceptor(transport, listener, tlsListener, all).Run();
return 0;
