using Sluice.CloudStores;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.OperationsTests.Tiering;

/// <summary>What uploads and deletions send, and what they do when that fails.</summary>
public sealed class CloudUploadTests : IDisposable
{
    private const int PartBytes = CloudStore.SmallObjectBytes;

    private static readonly byte[] ThreeParts = [.. Enumerable.Range(0, (2 * PartBytes) + 5).Select(static at => (byte)(at % 251))];

    private readonly BucketStandIn _bucket = new();

    public void Dispose() => _bucket.Dispose();

    [Theory, InlineData(StoreKind.S3), InlineData(StoreKind.Azure)]
    internal void The_server_can_tell_that_an_upload_was_damaged_on_its_way(StoreKind kind)
    {
        using CloudStore store = Open(_bucket.AddressOf(kind));
        store.Write("good", new MemoryStream([1, 2]));
        _bucket.IsDamaged = static line => !line.EndsWith(".uploading", StringComparison.Ordinal);

        Assert.Throws<IOException>(() => store.Write("a", new MemoryStream([1, 2])));
        Assert.Throws<IOException>(() => store.Write("b", new MemoryStream(ThreeParts)));

        Assert.Equal(["good"], _bucket.Objects.Keys.Intersect(["good", "a", "b"]));
    }

    [Theory, InlineData(StoreKind.S3), InlineData(StoreKind.Azure)]
    internal void An_object_of_any_size_is_created_only_if_its_key_is_free(StoreKind kind)
    {
        using CloudStore store = Open(_bucket.AddressOf(kind));

        Assert.True(store.TryCreate("a", new MemoryStream(ThreeParts)));
        Assert.False(store.TryCreate("a", new MemoryStream([1])));

        Assert.Equal(ThreeParts, Assert.Single(_bucket.Objects).Value);
    }

    [Theory, InlineData(StoreKind.S3), InlineData(StoreKind.Azure)]
    internal void A_creation_that_is_refused_fails_with_its_status_and_is_not_taken_for_a_lost_race(StoreKind kind)
    {
        using CloudStore store = Open(_bucket.AddressOf(kind));
        _bucket.IsRefused = static _ => true;

        var failure = Assert.Throws<IOException>(() => store.TryCreate("a", new MemoryStream([1])));

        Assert.Equal((403, 0), (CloudFaults.FindStatus(failure), CloudFaults.FindStatus(new IOException())));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_server_that_ignores_the_condition_is_noticed(bool ignores)
    {
        using IConditionalStore store = Open(_bucket.AddressOf(StoreKind.S3));
        _bucket.IgnoresConditions = ignores;

        Assert.Equal(!ignores, store.HonorsCondition("check"));
        Assert.Empty(_bucket.Objects);
    }

    [Fact]
    public void A_missing_object_counts_as_deleted()
    {
        using CloudStore store = Open(_bucket.AddressOf(StoreKind.S3));

        store.Delete("a");

        Assert.Equal("DELETE a", _bucket.Requests.First().Line);
    }

    [Fact]
    public void Only_the_part_that_has_failed_is_sent_again()
    {
        using CloudStore store = Open(_bucket.AddressOf(StoreKind.S3));
        int failures = 2;
        _bucket.IsDamaged = line => line == "PUT a 2" && failures-- > 0;

        store.Write("a", new MemoryStream(ThreeParts));

        Assert.Equal(ThreeParts, Assert.Single(_bucket.Objects).Value);
        Assert.Equal("12223", string.Concat(_bucket.Requests.Select(static one => one.Line[^1]).Where(char.IsDigit)));
    }

    [Fact]
    public void An_upload_that_is_given_up_leaves_no_parts()
    {
        using CloudStore store = Open(_bucket.AddressOf(StoreKind.S3));
        _bucket.IsRefused = static line => line == "PUT a 2";

        Assert.Throws<IOException>(() => store.Write("a", new MemoryStream(ThreeParts)));

        Assert.Equal((null, 0), (_bucket.Parts, _bucket.Objects.Count));
    }

    [Fact]
    public void Another_broker_sees_and_aborts_an_upload_that_was_cut_off()
    {
        using CloudStore store = Open(_bucket.AddressOf(StoreKind.S3));
        using CloudStore next = Open(_bucket.AddressOf(StoreKind.S3));
        _bucket.IsRefused = _ => _bucket.Parts is { Count: > 0 };
        Assert.Throws<IOException>(() => store.Write("a", new MemoryStream(ThreeParts)));
        _bucket.IsRefused = static _ => false;

        Assert.Equal([new RemoteEntry("a", 0)], next.List(""));
        next.Delete("a");

        Assert.Equal((null, 0), (_bucket.Parts, _bucket.Objects.Count));
    }

    [Fact]
    public void All_objects_are_encrypted_and_only_large_ones_get_the_class()
    {
        StoreAddress address = _bucket.AddressOf(StoreKind.S3) with { SessionToken = "t", StorageClass = "COLD" };
        using CloudStore store = Open(address with { Encryption = "aws:kms", EncryptionKey = "k" });

        store.Write("a", new MemoryStream(ThreeParts));
        store.Write("b", new MemoryStream(new byte[PartBytes]));

        string[] names = ["security-token", "server-side-encryption", "server-side-encryption-aws-kms-key-id", "storage-class"];
        Assert.Equal("t aws:kms k COLD", Headers("POST a", "x-amz-", names));
        Assert.Equal("t aws:kms k COLD", Headers("PUT b", "x-amz-", names));
        Assert.Equal("t aws:kms k ", Headers("PUT a.uploading", "x-amz-", names));
    }

    [Fact]
    public void Azure_gets_the_class_as_an_access_tier()
    {
        using CloudStore store = Open(_bucket.AddressOf(StoreKind.Azure) with { StorageClass = "Cool" });

        store.Write("a", new MemoryStream(new byte[PartBytes]));

        Assert.Equal("Cool", Headers("PUT a", "x-ms-", ["access-tier"]));
    }

    private static CloudStore Open(StoreAddress address) => new(address) { PartBytes = PartBytes, Timeout = SluiceProgram.Patience };

    private string Headers(string line, string prefix, string[] names) =>
        string.Join(' ', names.Select(name => _bucket.Requests.First(one => one.Line == line).Headers[prefix + name]));
}
