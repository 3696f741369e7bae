using System.Buffers.Binary;
using Sluice.Protocol.Messages;

namespace Sluice.Connections;

/// <summary>Opens a connection and learns what the broker can do.</summary>
internal sealed class ConnectionOpener(ClientRuntime runtime)
{
    private const short NewestVersion = short.MaxValue;

    private static readonly string SoftwareVersion = typeof(ConnectionOpener).Assembly.GetName().Version?.ToString(3) ?? "0";

    /// <exception cref="KafkaException">The broker can't be reached, or doesn't speak Kafka's protocol.</exception>
    public async Task<BrokerConnection> OpenAsync(BrokerAddress address, CancellationToken cancellationToken)
    {
        if (!address.IsPossible) throw ClientErrors.CannotConnect(address, new IOException("A broker told this, and it is no address."));
        using var limit = new CancellationTokenSource(runtime.Settings.ConnectTimeout, runtime.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        Stream stream;
        try
        {
            stream = await runtime.Dial(address.Host, address.Port, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw ClientErrors.ConnectTimedOut(address, runtime.Settings.ConnectTimeout);
        }
#pragma warning disable CA1031 // The host comes from a broker, and the resolver has many exceptions for names that it doesn't like.
        catch (Exception failure) when (failure is not OperationCanceledException)
#pragma warning restore CA1031
        {
            throw runtime.Settings.BootstrapServers.Contains(address)
                ? ClientErrors.CannotConnect(address, failure)
                : ClientErrors.CannotConnectToAdvertised(address, failure);
        }
        var connection = new BrokerConnection(stream, address, runtime.Time) { WriteTimeout = runtime.Settings.RequestTimeout };
        try
        {
            connection.Versions = await AskForVersionsAsync(connection, cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task<BrokerVersions> AskForVersionsAsync(BrokerConnection connection, CancellationToken cancellationToken)
    {
        ApiVersionsResponse response = await AskAsync(connection, NewestVersion, cancellationToken).ConfigureAwait(false);
        // An older broker responds in version 0 and says which versions it has.
        if (response.ErrorCode == (short)ErrorCode.UnsupportedVersion)
            response = await AskAsync(connection, 0, cancellationToken).ConfigureAwait(false);
        if (response.ErrorCode != 0) throw ClientErrors.Refused(connection.Address, ApiKey.ApiVersions, (ErrorCode)response.ErrorCode);
        return new BrokerVersions(response.ApiKeys);
    }

    private async Task<ApiVersionsResponse> AskAsync(BrokerConnection connection, short highest, CancellationToken cancellationToken)
    {
        short version = connection.Versions.Choose(ApiKey.ApiVersions, highest, connection.Address);
        var request = new ApiVersionsRequest { ClientSoftwareName = "sluice", ClientSoftwareVersion = SoftwareVersion };
        var frame = new RequestFrame(ApiKey.ApiVersions, version, runtime.Settings.ClientId);
        request.Write(frame.Writer, version);
        Task<ResponseFrame> response = await connection.SendAsync(
            frame, runtime.Settings.ConnectTimeout, cancellationToken).ConfigureAwait(false);
        using ResponseFrame bytes = await response.WaitOrDisposeAsync(cancellationToken).ConfigureAwait(false);
        return connection.Read<ApiVersionsResponse>(bytes, ApiKey.ApiVersions, IsRefusal(bytes) ? (short)0 : version);
    }

    /// <summary>Behind the correlation id is the error code, in all versions.</summary>
    private static bool IsRefusal(ResponseFrame bytes) =>
        bytes.Length >= 6 && BinaryPrimitives.ReadInt16BigEndian(bytes.Memory.Span[4..]) == (short)ErrorCode.UnsupportedVersion;
}
