using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Sluice.Load.Servers;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Load.Wire;

/// <summary>A blocking connection for transactions, share groups, logins, and everything that is not measured.</summary>
internal sealed class AdminConnection : IDisposable
{
    private const int MostAttempts = 6000;
    private const int RetryMs = 10;

    /// <summary>The shortest pause of Java's producer after CONCURRENT_TRANSACTIONS.</summary>
    private const int ClientRetryMs = 20;

    private readonly Socket _socket;
    private readonly SslStream? _tls;

    public AdminConnection(Endpoint endpoint)
    {
        _socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, ReceiveTimeout = 60_000 };
        try
        {
            _socket.Connect(IPAddress.Parse(endpoint.Host), endpoint.Port);
            if (!endpoint.HasTls) return;
            _tls = new SslStream(new NetworkStream(_socket));
            _tls.AuthenticateAsClient(SecureListener.CreateClientOptions());
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Produces a batch. Tries again while the partition has no leader.</summary>
    public void Produce(string topic, int partition, byte[] batch, short acks = 1) => ProduceToAny([this], topic, partition, batch, acks);

    /// <summary>Offers a batch to one node after the other, until the leader is among them and accepts it.</summary>
    public static void ProduceToAny(IReadOnlyList<AdminConnection> nodes, string topic, int partition, byte[] batch, short acks)
    {
        byte[] frame = Requests.Produce(topic, partition, batch, acks);
        for (int attempt = 0; ; attempt++)
        {
            foreach (AdminConnection node in nodes)
            {
                ErrorCode error = Responses.Produce(node.Ask(frame));
                if (error == ErrorCode.None) return;
                if (!Responses.IsNotReady(error) || attempt == MostAttempts)
                    throw new InvalidOperationException($"producing to {topic}-{partition}: {error}");
            }
            Thread.Sleep(RetryMs);
        }
    }

    /// <summary>Waits until the node knows so many brokers that are not fenced.</summary>
    public void AwaitBrokers(int count)
    {
        for (int attempt = 0; ; attempt++)
        {
            int known = Responses.Read<MetadataResponse>(Ask(Requests.Metadata()), ApiKey.Metadata, 9).Brokers.Count;
            if (known == count) return;
            if (attempt == MostAttempts) throw new InvalidOperationException($"{known} of {count} brokers are there");
            Thread.Sleep(RetryMs);
        }
    }

    /// <summary>Returns the id of the active controller. Metadata responses don't tell it: they name any broker.</summary>
    public int ActiveController()
    {
        var quorum = Responses.Read<DescribeQuorumResponse>(Ask(Requests.DescribeQuorum()), ApiKey.DescribeQuorum, 0);
        var error = (ErrorCode)(quorum.ErrorCode != 0 ? quorum.ErrorCode : quorum.Topics[0].Partitions[0].ErrorCode);
        if (error != ErrorCode.None) throw new InvalidOperationException($"describing the quorum: {error}");
        return quorum.Topics[0].Partitions[0].LeaderId;
    }

    /// <summary>Waits until the group has a coordinator.</summary>
    public void FindCoordinator(string group)
    {
        for (int attempt = 0; ; attempt++)
        {
            var found = Responses.Read<FindCoordinatorResponse>(Ask(Requests.FindCoordinator(group)), ApiKey.FindCoordinator, 3);
            if (found.ErrorCode == 0) return;
            if (attempt == MostAttempts) throw new InvalidOperationException($"{group} has no coordinator: {(ErrorCode)found.ErrorCode}");
            Thread.Sleep(RetryMs);
        }
    }

    /// <summary>Joins a new group as its only member, and returns the member id and the generation.</summary>
    public (string Member, int Generation) JoinAlone(string group)
    {
        for (int attempt = 0; ; attempt++)
        {
            FindCoordinator(group);
            var joined = Responses.Read<JoinGroupResponse>(Ask(Requests.JoinGroup(group)), ApiKey.JoinGroup, 3);
            if (joined.ErrorCode == 0)
            {
                byte[] sync = Requests.SyncGroup(group, joined.MemberId, joined.GenerationId);
                var synced = Responses.Read<SyncGroupResponse>(Ask(sync), ApiKey.SyncGroup, 2);
                if (synced.ErrorCode == 0) return (joined.MemberId, joined.GenerationId);
            }
            if (attempt == MostAttempts) throw new InvalidOperationException($"joining {group}: {(ErrorCode)joined.ErrorCode}");
            Thread.Sleep(RetryMs);
        }
    }

    /// <summary>Commits an offset for each partition of a topic, in a group without members.</summary>
    public void CommitOffsets(string group, string topic, int partitions)
    {
        byte[] commit = Requests.OffsetCommit(group, "", generation: -1, topic, partitions);
        for (int attempt = 0; ; attempt++)
        {
            var committed = Responses.Read<OffsetCommitResponse>(Ask(commit), ApiKey.OffsetCommit, 8);
            if (committed.Topics[0].Partitions.TrueForAll(static partition => partition.ErrorCode == 0)) return;
            if (attempt == MostAttempts) throw new InvalidOperationException($"{group} could not commit its offsets");
            Thread.Sleep(RetryMs);
        }
    }

    /// <summary>Waits until the server lists so many groups.</summary>
    public void AwaitGroups(int count)
    {
        for (int attempt = 0; ; attempt++)
        {
            var listed = Responses.Read<ListGroupsResponse>(Ask(Requests.ListGroups()), ApiKey.ListGroups, 4);
            if (listed.ErrorCode == 0 && listed.Groups.Count == count) return;
            if (attempt == MostAttempts)
                throw new InvalidOperationException($"{listed.Groups.Count} of {count} groups are there: {(ErrorCode)listed.ErrorCode}");
            Thread.Sleep(RetryMs);
        }
    }

    /// <summary>Sends an ApiVersions request.</summary>
    public void AskApiVersions() => ResponseCheck.ForApiVersions().CheckFrame(Ask(Requests.ApiVersions()));

    /// <summary>Empties the files of the floor.</summary>
    public void RenewFloor() => Ask(FloorRequests.Renew());

    public void Dispose()
    {
        _tls?.Dispose();
        _socket.Dispose();
    }

    /// <summary>Sends a request, and returns the response without its length.</summary>
    public byte[] Ask(byte[] frame)
    {
        Send(frame);
        return Receive();
    }

    public void Send(byte[] frame)
    {
        if (_tls is null) _socket.Send(frame);
        else _tls.Write(frame);
    }

    /// <summary>Returns the next response without its length.</summary>
    public byte[] Receive()
    {
        byte[] prefix = new byte[sizeof(int)];
        ReceiveAll(prefix);
        byte[] response = new byte[BinaryPrimitives.ReadInt32BigEndian(prefix)];
        ReceiveAll(response);
        return response;
    }

    /// <summary>Sends a request once. The caller checks the response.</summary>
    public T Ask<T>(ApiKey api, short version, IMessage request)
        where T : IMessage, new() => Responses.Read<T>(Ask(Requests.Frame(api, version, request)), api, version);

    /// <summary>Sends a request until it succeeds. Throws if its error is not one that passes.</summary>
    public T Ask<T>(ApiKey api, short version, IMessage request, Func<T, short> errorOf)
        where T : IMessage, new()
    {
        byte[] frame = Requests.Frame(api, version, request);
        for (int attempt = 0; ; attempt++)
        {
            T response = Responses.Read<T>(Ask(frame), api, version);
            var error = (ErrorCode)errorOf(response);
            if (error == ErrorCode.None) return response;
            bool isTransient = error is ErrorCode.ConcurrentTransactions or ErrorCode.NotEnoughReplicas
                or ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator;
            if (!isTransient || attempt == MostAttempts) throw new InvalidOperationException($"{api}: {error}");
            Thread.Sleep(ClientRetryMs);
        }
    }

    private void ReceiveAll(Span<byte> into)
    {
        while (!into.IsEmpty)
        {
            int count = _tls?.Read(into) ?? _socket.Receive(into);
            if (count == 0) throw new IOException("the server closed the connection");
            into = into[count..];
        }
    }
}
