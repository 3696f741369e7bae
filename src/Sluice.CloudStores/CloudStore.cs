using System.Buffers;
using System.Security.Authentication;
using Sluice.Storage.Remote;

namespace Sluice.CloudStores;

/// <summary>A store in Amazon S3, in a server with the same protocol, or in Azure Blob Storage.</summary>
public sealed class CloudStore : IRemoteStore
{
    /// <summary>How often the libraries repeat a request. The broker tries again later anyway.</summary>
    internal const int Retries = 2;

    internal const int PageEntries = 1_000;
    private const int MaxPages = 5_000;
    private const int MaxReasonLength = 400;

    private readonly CancellationTokenSource _closing = new();
    private readonly StoreAddress _address;
    private readonly Lazy<IBucket> _bucket;

    /// <summary>Sends nothing. Even the search for a region and credentials is left to the calls, because it can fail.</summary>
    public CloudStore(StoreAddress address)
    {
        _address = address;
        _bucket = new(
            () => address.Kind == StoreKind.S3 ? new S3Bucket(address) : new AzureContainer(address), LazyThreadSafetyMode.PublicationOnly);
    }

    /// <summary>How long a call may make no progress.</summary>
    internal TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(30);

    /// <inheritdoc/>
    public void Write(string key, Stream content)
    {
        using var call = new CloudCall(Patience, _closing.Token);
        using var upload = new LentStream(content, call);
        try
        {
            Run("write", key, call, whole => _bucket.Value.PutAsync(whole, upload, call.Token));
        }
        finally
        {
            upload.TakeBack();
        }
    }

    /// <inheritdoc/>
    public int Read(string key, long position, Span<byte> buffer)
    {
        using var call = new CloudCall(Patience, _closing.Token);
        int wanted = Math.Max(1, buffer.Length); // HTTP has no empty ranges.
        int count = 0;

        // After a failure the array is not returned, because the request may still write to it.
        byte[] bytes = ArrayPool<byte>.Shared.Rent(wanted);
        Run("read", key, call, async whole => count = await ReadAsync(whole, position, bytes.AsMemory(0, wanted), call));
        count = Math.Min(count, buffer.Length);
        bytes.AsSpan(0, count).CopyTo(buffer);
        ArrayPool<byte>.Shared.Return(bytes);
        return count;
    }

    /// <inheritdoc/>
    public IReadOnlyList<RemoteEntry> List(string folder)
    {
        using var call = new CloudCall(Patience, _closing.Token);
        List<RemoteEntry> entries = [];
        Run("list", folder, call, async whole => entries = await ListAsync(whole, call));
        return entries;
    }

    /// <inheritdoc/>
    public void Delete(string key)
    {
        using var call = new CloudCall(Patience, _closing.Token);
        Run("delete", key, call, whole => _bucket.Value.DeleteAsync(whole, call.Token));
    }

    public void Dispose()
    {
        _closing.Cancel();
        if (_bucket.IsValueCreated) _bucket.Value.Dispose();
    }

    private async Task<int> ReadAsync(string key, long position, Memory<byte> into, CloudCall call)
    {
        if (await _bucket.Value.GetAsync(key, position, into.Length, call.Token) is not { } part) return 0;
        await using Stream body = part.Body;
        if (!(part.Range ?? "bytes 0-").StartsWith($"bytes {position}-", StringComparison.Ordinal))
            throw new IOException($"The server did not send the part from byte {position} on.");
        int count = 0;
        while (count < into.Length && await body.ReadAsync(into[count..], call.Token) is > 0 and int read)
        {
            count += read;
            call.OnProgress();
        }
        return count;
    }

    private async Task<List<RemoteEntry>> ListAsync(string folder, CloudCall call)
    {
        List<RemoteEntry> entries = [];
        HashSet<string> pages = [];
        string? page = null;
        while ((page = await _bucket.Value.ListAsync(folder, page, entries, call.Token)) is { Length: > 0 })
        {
            if (!pages.Add(page)) throw new IOException("The server has sent the same page of the listing again.");
            if (pages.Count == MaxPages) throw new IOException($"The listing has not ended after {MaxPages} pages.");
            call.OnProgress();
        }
        if (!entries.TrueForAll(entry => entry.Name.StartsWith(folder, StringComparison.Ordinal)))
            throw new IOException("The server has listed keys of another folder.");

        // Web consoles create an empty object with the name of a folder.
        entries.RemoveAll(entry => entry.Name == folder);
        return [.. entries.Select(entry => entry with { Name = entry.Name[folder.Length..] }).DistinctBy(static entry => entry.Name)];
    }

    /// <summary>Runs a request on the thread pool, because the libraries block and ignore tokens while they look for credentials.</summary>
    private void Run(string verb, string key, CloudCall call, Func<string, Task> request)
    {
        string whole = _address.Prefix + key;
        try
        {
            Task.Run(() => request(whole), call.Token).WaitAsync(call.Token).GetAwaiter().GetResult();
        }
        catch (Exception failure) when ((failure as FileNotFoundException)?.FileName != whole)
        {
            string reason = _closing.IsCancellationRequested ? "The store is closed."
                : call.Token.IsCancellationRequested ? $"The server has not responded for {Patience.TotalSeconds} s."
                : Summarize(failure);
            throw new IOException($"Cannot {verb} {_address}{key}: {reason}", failure);
        }
    }

    /// <summary>Azure's messages go on with the whole response, and repeat the reason for each attempt.</summary>
    private static string Summarize(Exception failure)
    {
        for (Exception? cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (cause is AuthenticationException)
                return $"TLS failed. Check that the endpoint uses https, and that this machine trusts its certificate: {cause.Message}";
        }
        string line = ((failure as AggregateException)?.InnerException ?? failure).Message.Split('\n')[0].Trim();
        if (line.Contains("resolve AWS credentials", StringComparison.Ordinal))
            return "The machine has no login for AWS. Set sluice.remote.storage.access.key.id and sluice.remote.storage.secret.";
        return line[..Math.Min(line.Length, MaxReasonLength)];
    }
}
