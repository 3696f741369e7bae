using System.Buffers.Binary;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;
using Sluice.Server.Network;

namespace Sluice.Stepped.Pretended;

/// <summary>A connection that carries whole frames, each with its size in front. Owned by one lane.</summary>
internal sealed class FramedSocket : ISocketOwner
{
    private const int MaxFrameBytes = 1 << 30;

    private readonly IConnection _socket;
    private readonly Action<byte[]> _onFrame;
    private readonly Action _onClosed;
    private readonly Queue<byte[]> _output = new();
    private byte[] _input = new byte[512];
    private int _received;
    private int _sent;
    private bool _isClosed;

    public FramedSocket(IConnection socket, Lane lane, Action<byte[]> onFrame, Action onClosed)
    {
        (_socket, _onFrame, _onClosed) = (socket, onFrame, onClosed);
        socket.Register(lane.Poller, this);
    }

    public void Send(byte[] frame)
    {
        _output.Enqueue(frame);
        Flush();
    }

    public void OnReady(Readiness readiness)
    {
        Flush();
        while (!_isClosed)
        {
            if (_received == _input.Length) Array.Resize(ref _input, 2 * _input.Length);
            IoResult result = _socket.Receive(_input.AsSpan(_received));
            if (result.Status == IoStatus.Closed) Close();
            if (result.Status != IoStatus.Done) return;
            _received += result.Bytes;
            TakeFrames();
        }
    }

    public void Close()
    {
        if (_isClosed) return;
        _isClosed = true;
        _socket.Dispose();
        _onClosed();
    }

    private void TakeFrames()
    {
        while (_received >= sizeof(int))
        {
            long length = sizeof(int) + (long)BinaryPrimitives.ReadUInt32BigEndian(_input);
            if (length >= MaxFrameBytes) Close();
            if (_isClosed || length > _received) return;
            byte[] frame = _input[..(int)length];
            _received -= frame.Length;
            _input.AsSpan(frame.Length, _received).CopyTo(_input);
            _onFrame(frame);
        }
    }

    private void Flush()
    {
        while (!_isClosed && _output.TryPeek(out byte[]? frame))
        {
            IoResult result = _socket.Send(frame.AsSpan(_sent), more: false);
            if (result.Status == IoStatus.Closed) Close();
            if (result.Status != IoStatus.Done) return;
            _sent += result.Bytes;
            if (_sent < frame.Length) continue;
            _output.Dequeue();
            _sent = 0;
        }
    }
}
