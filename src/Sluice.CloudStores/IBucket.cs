using Sluice.Storage.Remote;

namespace Sluice.CloudStores;

/// <summary>The requests to a bucket or a container. Keys are whole, and failures are those of the vendor's library.</summary>
internal interface IBucket : IDisposable
{
    Task PutAsync(string key, Stream content, CancellationToken cancellationToken);

    /// <summary>Returns the body and its Content-Range, or null if the object ends before the position.</summary>
    /// <exception cref="FileNotFoundException">There is no such object. The exception has the key as its file name.</exception>
    Task<(Stream Body, string? Range)?> GetAsync(string key, long position, int length, CancellationToken cancellationToken);

    /// <summary>Adds one page of a folder to the entries. Returns the token of the next page, if there is one.</summary>
    Task<string?> ListAsync(string folder, string? page, List<RemoteEntry> entries, CancellationToken cancellationToken);

    Task DeleteAsync(string key, CancellationToken cancellationToken);
}
