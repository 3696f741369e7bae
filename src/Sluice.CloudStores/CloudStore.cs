using System.Buffers;
using System.Security.Authentication;
using System.Text;
using Sluice.Storage.Remote;

namespace Sluice.CloudStores;

/// <summary>A store in Amazon S3, in a server with the same protocol, or in Azure Blob Storage.</summary>
public sealed class CloudStore : IRemoteStore
{
    /// <summary>How often the libraries repeat a request. The broker tries again later anyway.</summary>
    internal const int Retries = 2;

    internal const int PageEntries = 1_000;
    internal const int BufferBytes = 64 << 10;

    /// <summary>Smaller objects get no storage class, because the cheap classes charge for at least this size.</summary>
    internal const int SmallObjectBytes = 128 << 10;

    /// <summary>
    /// Listings don't show the parts of an upload. So while it lasts, a note with this suffix has its id. The note is listed as an empty
    /// object with the upload's key, and whoever deletes that aborts the upload.
    /// </summary>
    private const string Unfinished = ".uploading";

    private const int MaxNoteBytes = 4_096;
    private const int PartAttempts = 3;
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

    /// <summary>Larger objects are uploaded in parts of this size. S3 wants at least 5 MiB.</summary>
    internal int PartBytes { get; init; } = 16 << 20;

    private IBucket Bucket => _bucket.Value;

    /// <inheritdoc/>
    public void Write(string key, Stream content)
    {
        if (content.Length - content.Position <= PartBytes)
        {
            Send(key, content, content.Position, (whole, all, token) => Bucket.PutAsync(whole, all, token));
            return;
        }

        string upload = "";
        Run("write", key, async (whole, call) => upload = await Bucket.BeginAsync(whole, call.Token));
        try
        {
            using var note = new MemoryStream(Encoding.UTF8.GetBytes(upload));
            Send(key + Unfinished, note, 0, (whole, all, token) => Bucket.PutAsync(whole, all, token));
            List<string> parts = [];
            for (long start = content.Position; start < content.Length; start += PartBytes)
                parts.Add(WritePart(key, upload, parts.Count + 1, content, start));
            Run("write", key, (whole, call) =>
            {
                call.OnAllSent(content.Length);
                return Bucket.CompleteAsync(whole, upload, parts, call.Token);
            });
        }
        catch (IOException)
        {
            TryTidyUp(() =>
            {
                DeleteObject(key);
                Abort(key, upload);
            });
            throw;
        }

        TryTidyUp(() => DeleteObject(key + Unfinished));
    }

    /// <inheritdoc/>
    public int Read(string key, long position, Span<byte> buffer)
    {
        // After a failure the array is not returned, because the request may still write to it.
        byte[] bytes = ArrayPool<byte>.Shared.Rent(buffer.Length);
        int count = 0;
        Scan(key, position, buffer.Length, piece =>
        {
            piece.CopyTo(bytes.AsSpan(count));
            count += piece.Length;
        });
        bytes.AsSpan(0, count).CopyTo(buffer);
        ArrayPool<byte>.Shared.Return(bytes);
        return count;
    }

    /// <inheritdoc/>
    public void Scan(string key, long position, int length, Action<ReadOnlySpan<byte>> onBytes) =>
        Run("read", key, (whole, call) => ScanAsync(whole, position, length, onBytes, call));

    /// <inheritdoc/>
    public IReadOnlyList<RemoteEntry> List(string folder) => List(folder, "");

    /// <inheritdoc/>
    public IReadOnlyList<RemoteEntry> List(string folder, string prefix)
    {
        List<RemoteEntry> entries = [];
        Run("list", folder, async (whole, call) => entries = await ListAsync(whole, prefix, call));
        return entries;
    }

    /// <inheritdoc/>
    public void Delete(string key)
    {
        DeleteObject(key);
        if (ReadNote(key) is { } upload) Abort(key, upload);
    }

    public void Dispose()
    {
        _closing.Cancel();
        if (_bucket.IsValueCreated) _bucket.Value.Dispose();
    }

    /// <summary>If this fails, the note stays, and a later deletion of the key does the rest.</summary>
    private static void TryTidyUp(Action tidyUp)
    {
        try
        {
            tidyUp();
        }
        catch (IOException)
        {
            // The caller must learn how the upload has ended, and not this.
        }
    }

    private static RemoteEntry Describe(RemoteEntry entry, string folder) => entry.Name.EndsWith(Unfinished, StringComparison.Ordinal)
        ? new(entry.Name[folder.Length..^Unfinished.Length], 0)
        : entry with { Name = entry.Name[folder.Length..] };

    /// <summary>The libraries repeat neither a part that has stalled, nor one that the server has found damaged.</summary>
    private string WritePart(string key, string upload, int number, Stream content, long start)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                string tag = "";
                Send(key, content, start, async (whole, part, token) =>
                    tag = await Bucket.PutPartAsync(whole, upload, number, part, token));
                return tag;
            }
            catch (IOException) when (attempt < PartAttempts)
            {
                // The parts before it are kept.
            }
        }
    }

    /// <summary>Lends a request at most one part of the content.</summary>
    private void Send(string key, Stream content, long start, Func<string, LentStream, CancellationToken, Task> request)
    {
        using var call = new CloudCall(Patience, _closing.Token);
        using var part = new LentStream(content, start, Math.Min(PartBytes, content.Length - start), call);
        try
        {
            Run("write", key, call, whole => request(whole, part, call.Token));
        }
        finally
        {
            part.TakeBack();
        }
    }

    private string? ReadNote(string key)
    {
        try
        {
            Span<byte> note = stackalloc byte[MaxNoteBytes];
            return Encoding.UTF8.GetString(note[..Read(key + Unfinished, 0, note)]);
        }
        catch (IOException)
        {
            return null; // if there is a note all the same, listings go on showing the key
        }
    }

    private void Abort(string key, string upload)
    {
        if (upload.Length > 0) Run("abort the upload of", key, (whole, call) => Bucket.AbortAsync(whole, upload, call.Token));
        DeleteObject(key + Unfinished);
    }

    private void DeleteObject(string key) => Run("delete", key, (whole, call) => Bucket.DeleteAsync(whole, call.Token));

    private async Task ScanAsync(string key, long position, int length, Action<ReadOnlySpan<byte>> onBytes, CloudCall call)
    {
        // HTTP has no empty ranges.
        if (await Bucket.GetAsync(key, position, Math.Max(1, length), call.Token) is not { } part) return;
        await using Stream body = part.Body;
        if (!(part.Range ?? "bytes 0-").StartsWith($"bytes {position}-", StringComparison.Ordinal))
            throw new IOException($"The server did not send the part from byte {position} on.");
        byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        while (length > 0 && await body.ReadAsync(buffer.AsMemory(0, Math.Min(length, BufferBytes)), call.Token) is > 0 and int read)
        {
            onBytes(buffer.AsSpan(0, read));
            length -= read;
            call.OnProgress();
        }
        ArrayPool<byte>.Shared.Return(buffer);
    }

    private async Task<List<RemoteEntry>> ListAsync(string folder, string prefix, CloudCall call)
    {
        List<RemoteEntry> entries = [];
        HashSet<string> pages = [];
        string? page = null;
        while ((page = await Bucket.ListAsync(folder + prefix, page, entries, call.Token)) is { Length: > 0 })
        {
            if (!pages.Add(page)) throw new IOException("The server has sent the same page of the listing again.");
            if (pages.Count == MaxPages) throw new IOException($"The listing has not ended after {MaxPages} pages.");
            call.OnProgress();
        }
        if (!entries.TrueForAll(entry => entry.Name.StartsWith(folder + prefix, StringComparison.Ordinal)))
            throw new IOException("The server has listed keys that were not asked for.");

        // Web consoles create an empty object with the name of a folder. An object counts, and not the note that was left beside it.
        return [.. entries.Where(entry => entry.Name != folder).Select(entry => Describe(entry, folder))
            .OrderBy(static entry => entry.Bytes == 0).DistinctBy(static entry => entry.Name)];
    }

    private void Run(string verb, string key, Func<string, CloudCall, Task> request)
    {
        using var call = new CloudCall(Patience, _closing.Token);
        Run(verb, key, call, whole => request(whole, call));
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
