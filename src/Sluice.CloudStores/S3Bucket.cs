using System.Net;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Sluice.Storage.Remote;

namespace Sluice.CloudStores;

/// <summary>A bucket of Amazon S3, or of another server with its protocol.</summary>
internal sealed class S3Bucket(StoreAddress address) : IBucket
{
    private readonly AmazonS3Client _client =
        address.Secret is null ? new(new AwsMachineLogin(), Configure(address)) : new(address.KeyId, address.Secret, Configure(address));

    public Task PutAsync(string key, Stream content, CancellationToken cancellationToken) => _client.PutObjectAsync(
        new PutObjectRequest
        {
            BucketName = address.Place,
            Key = key,
            InputStream = content,
            AutoCloseStream = false,
            ContentType = "application/octet-stream",

            // Some servers would store the signatures of chunks as content. TLS protects the content without a hash of it.
            UseChunkEncoding = false,
            DisablePayloadSigning = address.Endpoint?.Scheme != Uri.UriSchemeHttp,
        },
        cancellationToken);

    public async Task<(Stream Body, string? Range)?> GetAsync(string key, long position, int length, CancellationToken cancellationToken)
    {
        var request = new GetObjectRequest { BucketName = address.Place, Key = key, ByteRange = new(position, position + length - 1) };
        try
        {
            GetObjectResponse response = await _client.GetObjectAsync(request, cancellationToken);
            return (response.ResponseStream, response.ContentRange);
        }
        catch (AmazonS3Exception failure) when (failure.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            return null;
        }
        catch (AmazonS3Exception failure) when (failure.ErrorCode == "NoSuchKey")
        {
            throw new FileNotFoundException($"The bucket {address.Place} has no object {key}.", key);
        }
    }

    public async Task<string?> ListAsync(string folder, string? page, List<RemoteEntry> entries, CancellationToken cancellationToken)
    {
        var request = new ListObjectsV2Request
        {
            BucketName = address.Place,
            Prefix = folder,
            Delimiter = "/",
            MaxKeys = CloudStore.PageEntries,
            ContinuationToken = page,
        };
        ListObjectsV2Response response = await _client.ListObjectsV2Async(request, cancellationToken);

        // The library takes any page of a proxy for an empty listing.
        if (response is { IsTruncated: null } or { IsTruncated: true, NextContinuationToken: null or "" })
            throw new IOException("The response is not a whole listing.");
        foreach (S3Object found in response.S3Objects ?? []) entries.Add(new RemoteEntry(found.Key, found.Size ?? 0));
        foreach (string below in response.CommonPrefixes ?? []) entries.Add(new RemoteEntry(below, 0));
        return response.IsTruncated == true ? response.NextContinuationToken : null;
    }

    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        _client.DeleteObjectAsync(address.Place, key, cancellationToken);

    public void Dispose() => _client.Dispose();

    private static AmazonS3Config Configure(StoreAddress address)
    {
        var config = new AmazonS3Config
        {
            MaxErrorRetry = CloudStore.Retries,
            Timeout = ClientConfig.MaxTimeout,
            BufferSize = 64 << 10,
            HttpClientFactory = new Clients(),

            // Many servers don't know these checksums, and each batch has its own.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (address.Endpoint is { } endpoint)
            (config.ServiceURL, config.ForcePathStyle, config.AuthenticationRegion) = (endpoint.AbsoluteUri, true, address.Region);
        else if (address.Region is { } region)
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        else if (config.RegionEndpoint is null)
            throw new IOException("The machine has no region of AWS. Set sluice.remote.storage.region.");
        return config;
    }

    private sealed class Clients : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => WholeResponses.CreateClient();
    }
}
