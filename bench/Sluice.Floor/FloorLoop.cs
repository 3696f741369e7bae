using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Base.Transports;
using Sluice.Protocol.Wire;

namespace Sluice.Floor;

/// <summary>
/// A thread of the server. It receives all available requests, computes their checksums, writes them with one call per file, and sends 32
/// bytes for each. Fetches are sent by sendfile, one at a time per connection.
/// </summary>
internal sealed class FloorLoop(ITransport transport, FloorFiles files)
{
    private const int ResponseBytes = 32;
    private const int MaxResponses = 512;
    private const int LargeBytes = 512 << 10;

    private readonly IPoller _poller = transport.CreatePoller();
    private readonly ConcurrentQueue<FloorConnection> _adopted = new();
    private readonly List<NativeSlice>[] _staged = [.. files.Logs.Select(_ => new List<NativeSlice>())];
    private readonly List<FloorConnection> _touched = [];
    private readonly byte[] _responses = MakeResponses();
    private readonly FloorKafka _kafka = new();
    private uint _checksums;

    public void Adopt(IConnection connection, int number)
    {
        _adopted.Enqueue(new FloorConnection(connection, number));
        _poller.Wake();
    }

    public void Run()
    {
        var ready = new ReadyEvent[256];
        bool isBusy = false;
        while (true)
        {
            int count = _poller.Poll(ready, isBusy ? 0 : -1);
            while (_adopted.TryDequeue(out FloorConnection? connection)) connection.Connection.Register(_poller, connection);
            for (int i = 0; i < count; i++) Touch((FloorConnection)ready[i].Token);
            isBusy = Tick();
        }
    }

    private void Touch(FloorConnection connection)
    {
        if (connection.IsListed) return;
        connection.IsListed = true;
        _touched.Add(connection);
    }

    private bool Tick()
    {
        foreach (FloorConnection connection in _touched) Receive(connection);
        for (int i = 0; i < _staged.Length; i++)
        {
            if (_staged[i].Count == 0) continue;
            files.Logs[i].Append(CollectionsMarshal.AsSpan(_staged[i]));
            _staged[i].Clear();
        }
        int kept = 0;
        for (int i = 0; i < _touched.Count; i++)
        {
            FloorConnection connection = _touched[i];
            if (Respond(connection) && connection.MayHaveMore) _touched[kept++] = connection;
            else connection.IsListed = false;
        }
        _touched.RemoveRange(kept, _touched.Count - kept);
        return kept > 0;
    }

    private void Receive(FloorConnection connection)
    {
        connection.MayHaveMore = false;
        if (connection.FetchLeft > 0) return;
        Compact(connection);
        Span<byte> free = connection.Whole.Span[connection.Filled..ReceiveEnd(connection)];
        if (free.IsEmpty) throw new InvalidDataException("a frame is larger than the floor's buffer");
        IoResult received = connection.Connection.Receive(free);
        if (received.Status == IoStatus.Closed)
        {
            connection.Dispose();
            connection.Filled = -1;
            return;
        }
        connection.Filled += received.Bytes;
        connection.MayHaveMore = received.Status == IoStatus.Done;
        Parse(connection);
    }

    // Behind a large request, only the size of the next one is received. Anything more would have to be moved afterwards.
    private static int ReceiveEnd(FloorConnection connection)
    {
        Span<byte> bytes = connection.Whole.Span;
        int size = connection.Filled < sizeof(int) ? 0 : BinaryPrimitives.ReadInt32BigEndian(bytes);
        return size < LargeBytes ? bytes.Length : Math.Min(bytes.Length, size + (2 * sizeof(int)));
    }

    // Requests were written from the buffer. Now the incomplete one behind them can be moved to its beginning.
    private static void Compact(FloorConnection connection)
    {
        Span<byte> bytes = connection.Whole.Span;
        int at = 0;
        while (connection.Filled - at >= sizeof(int))
        {
            int size = BinaryPrimitives.ReadInt32BigEndian(bytes[at..]) + sizeof(int);
            if (connection.Filled - at < size) break;
            at += size;
        }
        if (at == 0) return;
        bytes[at..connection.Filled].CopyTo(bytes);
        connection.Filled -= at;
    }

    private void Parse(FloorConnection connection)
    {
        int at = 0;
        while (connection.Filled - at >= sizeof(int))
        {
            Span<byte> rest = connection.Whole.Span[at..connection.Filled];
            int size = BinaryPrimitives.ReadInt32BigEndian(rest);
            if (rest.Length < size + sizeof(int)) break;
            if (FloorFrame.IsFetch(rest))
            {
                BeginFetch(connection, at, size + sizeof(int));
                return;
            }
            if (FloorFrame.IsRenew(rest)) files.RenewLogs();
            if (FloorFrame.IsApiVersions(rest)) connection.KafkaResponses ??= new WireWriter();
            Span<byte> request = rest.Slice(sizeof(int), size);
            if (connection.KafkaResponses is null) connection.OpenResponses++;
            int? partition = connection.KafkaResponses is null ? connection.Number % files.Logs.Length : _kafka.Answer(request, connection);
            if (partition is { } file)
            {
                _checksums ^= Crc32C.Compute(request);
                _staged[file].Add(connection.Whole.Slice(at + sizeof(int), size));
            }
            at += size + sizeof(int);
        }
    }

    // There is only one fetch at a time. Later requests wait in the buffer until it is finished.
    private void BeginFetch(FloorConnection connection, int at, int frameBytes)
    {
        Span<byte> all = connection.Whole.Span;
        ReadOnlySpan<byte> frame = all.Slice(at, frameBytes);
        connection.FetchLeft = FloorFrame.FetchBytes(frame);
        connection.FetchPosition = FloorFrame.FetchPosition(frame);
        files.Records[connection.Number % files.Records.Length].Reach(connection.FetchPosition + connection.FetchLeft);
        connection.OpenResponses = -1;
        connection.MayHaveMore = true;
        all[(at + frameBytes)..connection.Filled].CopyTo(all[at..]);
        connection.Filled -= frameBytes;
    }

    private bool Respond(FloorConnection connection)
    {
        if (connection.Filled < 0) return false;
        if (connection.FetchLeft > 0 || connection.OpenResponses < 0) return SendFetch(connection);
        if (connection.KafkaResponses is { Length: > 0 } answers)
        {
            // A client that has left needs no responses.
            IoResult sent = connection.Connection.Send(answers.Written, more: false);
            if (sent.Status != IoStatus.Closed && sent.Bytes != answers.Length) throw new IOException("short send");
            answers.Reset();
        }
        while (connection.OpenResponses > 0)
        {
            Span<byte> responses = _responses.AsSpan(0, Math.Min(connection.OpenResponses, MaxResponses) * ResponseBytes);
            // The responses are small and the client reads them, so that the socket must accept all.
            if (connection.Connection.Send(responses, more: false).Bytes != responses.Length) throw new IOException("short send");
            connection.OpenResponses -= responses.Length / ResponseBytes;
        }
        return true;
    }

    private bool SendFetch(FloorConnection connection)
    {
        connection.MayHaveMore = true;
        if (connection.OpenResponses < 0)
        {
            Span<byte> prefix = stackalloc byte[sizeof(int)];
            BinaryPrimitives.WriteInt32BigEndian(prefix, connection.FetchLeft);
            IoResult sent = connection.Connection.Send(prefix, more: true);
            if (sent.Status == IoStatus.WouldBlock) return connection.MayHaveMore = false;
            connection.OpenResponses = 0;
        }
        FloorRecords records = files.Records[connection.Number % files.Records.Length];
        while (connection.FetchLeft > 0)
        {
            IoResult sent = connection.Connection.SendFile(records, connection.FetchPosition, connection.FetchLeft);
            if (sent.Status == IoStatus.WouldBlock) return connection.MayHaveMore = false;
            if (sent.Status != IoStatus.Done)
            {
                connection.Dispose();
                connection.Filled = -1;
                return false;
            }
            connection.FetchPosition += sent.Bytes;
            connection.FetchLeft -= sent.Bytes;
        }
        return true;
    }

    private static byte[] MakeResponses()
    {
        byte[] responses = new byte[MaxResponses * ResponseBytes];
        for (int i = 0; i < MaxResponses; i++)
            BinaryPrimitives.WriteInt32BigEndian(responses.AsSpan(i * ResponseBytes), ResponseBytes - sizeof(int));
        return responses;
    }
}
