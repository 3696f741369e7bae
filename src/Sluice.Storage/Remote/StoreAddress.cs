namespace Sluice.Storage.Remote;

/// <summary>Where an <see cref="IRemoteStore"/> is, and how a broker logs in to it.</summary>
/// <param name="Kind">The kind of store.</param>
/// <param name="Place">The path of a folder, or the name of a bucket or a container.</param>
/// <param name="Prefix">What all keys in a bucket or a container begin with. It is empty or ends with '/'.</param>
public sealed record StoreAddress(StoreKind Kind, string Place, string Prefix = "")
{
    /// <summary>The forms that <see cref="Parse"/> accepts.</summary>
    public const string Forms = "file:///PATH, s3://BUCKET[/PREFIX] or azure://ACCOUNT/CONTAINER[/PREFIX]";

    /// <summary>The storage account in Azure.</summary>
    public string? Account { get; init; }

    /// <summary>The server, or null for that of the public cloud.</summary>
    public Uri? Endpoint { get; init; }

    /// <summary>The region of S3, or null for that of the machine.</summary>
    public string? Region { get; init; }

    /// <summary>The id of an access key for S3.</summary>
    public string? KeyId { get; init; }

    /// <summary>
    /// The secret access key for S3, or an account key or a shared access signature for Azure. If it is null, the credentials of the
    /// machine are used.
    /// </summary>
    public string? Secret { get; init; }

    /// <summary>Returns null if the text has none of the <see cref="Forms"/>.</summary>
    public static StoreAddress? Parse(string url)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? uri) || uri is not { UserInfo: "", Query: "", Fragment: "", Port: -1 })
            return null;
        string[] names = Uri.UnescapeDataString(uri.AbsolutePath).Split('/', StringSplitOptions.RemoveEmptyEntries);
        return (uri.Scheme, uri.Host, names) switch
        {
            ("file", "", not []) => new(StoreKind.Folder, uri.LocalPath.Replace('\\', '/')),
            ("s3", not "", _) => new(StoreKind.S3, uri.Host, Join(names)),
            ("azure", not "", not []) => new(StoreKind.Azure, names[0], Join(names[1..])) { Account = uri.Host },
            _ => null,
        };

        static string Join(string[] folders) => string.Concat(folders.Select(static name => $"{name}/"));
    }

    /// <summary>The URL, which has no secrets.</summary>
    public override string ToString() => Kind switch
    {
        StoreKind.Folder => $"file:///{Place.TrimStart('/')}",
        StoreKind.S3 => $"s3://{Place}/{Prefix}",
        _ => $"azure://{Account}/{Place}/{Prefix}",
    };
}
