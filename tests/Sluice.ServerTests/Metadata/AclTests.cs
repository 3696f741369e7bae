using System.Net;
using Sluice.Base;
using Sluice.Metadata.Acls;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata;

/// <summary>The limits and the hosts of ACLs. The matrix and the fuzz target <c>acls</c> test the rules.</summary>
public sealed class AclTests
{
    private const int Limit = ControllerView.MaxRecordsPerOperation;

    private static readonly Lazy<SecurityImage> Many = new(() => Enumerable.Range(0, Limit + 1)
        .Aggregate(SecurityImage.Empty, (image, i) => image.WithAcl(new Uuid(1, (ulong)i), Reading($"t{i}"))));

    [Theory]
    [InlineData("10.0.0.1", "::ffff:10.0.0.1", true)]
    [InlineData("2001:db8:0:0:0:0:0:a", "2001:db8::a", true)]
    [InlineData("fe80:0:0:0:0:0:0:1%eth0", "fe80::1%3", true)]
    [InlineData("2001:db8::a", "2001:db8::a", false)]
    [InlineData("10.0.0.0/8", "10.0.0.0", true)]
    [InlineData("10.0.0.0/8", "::ffff:10.255.255.255", true)]
    [InlineData("10.0.0.0/8", "11.0.0.0", false)]
    [InlineData("010.1.2.3/9", "10.127.0.1", true)]
    [InlineData("10.0.0.1/32", "10.0.0.1", true)]
    [InlineData("10.0.0.1/33", "10.0.0.1", false)]
    [InlineData("0.0.0.0/0", "200.0.0.1", true)]
    [InlineData("10.1.2.3/0", "200.0.0.1", true)]
    [InlineData("2001:db8::1/0", "::1", true)]
    [InlineData("::/0", "::ffff:10.0.0.1", false)]
    [InlineData("0.0.0.0/0", "::1", false)]
    [InlineData("::/0", "fe80::1%3", true)]
    [InlineData("::/0", "10.0.0.1", false)]
    [InlineData("[2001:db8::1]/33", "2001:db8:7fff::a", true)]
    [InlineData("2001:db8::/33", "2001:db8:8000::", false)]
    public void A_host_matches_as_Java_prints_it_or_as_a_range(string host, string client, bool matches)
    {
        AclRules rules = AclRules.Empty.Add(Uuid.Zero, Reading("t") with { Host = host });

        AclGrants grants = new Authorizer([], allowsUncovered: false)
            .Decide(rules, KafkaPrincipal.User("a"), IPAddress.Parse(client), AclResourceType.Topic, "t");

        Assert.Equal(matches, grants.Allows(AclOperation.Read));
    }

    [Fact]
    public void One_more_ACL_copies_little_and_counts_as_memory_until_it_is_removed()
    {
        var before = new MetadataImage { Security = Many.Value };
        long allocated = GC.GetAllocatedBytesForCurrentThread();

        MetadataImage after = before with { Security = before.Security.WithAcl(Uuid.Zero, Reading("new")) };

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 32 * 1024);
        Assert.True(after.HeldBytes(1) > before.HeldBytes(1));
        Assert.Equal(before.HeldBytes(1), (after with { Security = after.Security.WithoutAcl(Uuid.Zero) }).HeldBytes(1));
    }

    [Fact]
    public void A_request_for_too_many_ACLs_creates_none()
    {
        var request = new CreateAclsRequest
        {
            Creations = [.. Enumerable.Range(0, Limit + 1).Select(i => SteppedAcls.Of("a", AclOperation.Read, $"t{i}"))],
        };

        ControllerResult<CreateAclsResponse> result = AclCreation.Decide(new MetadataImage(), request, new Prng(1, "ids"));

        Assert.Equal((0, ErrorCode.PolicyViolation), (result.Records.Count, (ErrorCode)result.Response.Results[0].ErrorCode));
    }

    [Fact]
    public void Codes_that_are_unknown_or_only_for_filters_make_no_ACL()
    {
        CreateAclsRequestCreation[] acls = [.. Enumerable.Range(0, 6).Select(_ => SteppedAcls.Of("a", AclOperation.Read, "t"))];
        (acls[0].ResourceType, acls[1].ResourceType, acls[2].ResourcePatternType) = (1, 99, 2);
        (acls[3].Operation, acls[4].Operation, acls[5].PermissionType) = (1, 35, 1);

        var result = AclCreation.Decide(new MetadataImage(), new CreateAclsRequest { Creations = [.. acls] }, new Prng(1, "ids"));

        Assert.Empty(result.Records);
        Assert.All(result.Response.Results, one => Assert.Equal(ErrorCode.InvalidRequest, (ErrorCode)one.ErrorCode));
    }

    [Theory]
    [InlineData(null, 1, ErrorCode.InvalidRequest)]
    [InlineData("t1", 1_000, ErrorCode.PolicyViolation)]
    [Trait("Category", "Slow")]
    public void Filters_that_concern_too_many_ACLs_delete_none(string? name, int filters, ErrorCode error)
    {
        var request = new DeleteAclsRequest { Filters = [.. Enumerable.Repeat(SteppedAcls.FilterOf(name), filters)] };

        ControllerResult<DeleteAclsResponse> result = AclDeletion.Decide(Many.Value, request);

        Assert.Equal((0, error), (result.Records.Count, (ErrorCode)result.Response.FilterResults[0].ErrorCode));
    }

    [Fact]
    public void A_range_that_denies_wins_until_its_last_ACL_is_removed_also_for_any_topic()
    {
        AclImage denial = Reading("*") with { Host = "10.1.0.0/16", Principal = "User:*", PermissionType = (sbyte)AclPermissionType.Deny };
        AclRules rules = AclRules.Empty.Add(Uuid.Zero, Reading("t") with { Host = "10.0.0.0/8" })
            .Add(new Uuid(1, 1), denial).Add(new Uuid(1, 2), denial).Remove(new Uuid(1, 1), denial);

        Assert.Equal((true, false, false), (Allows("10.2.0.1"), Allows("10.1.0.1"), Allows("11.0.0.1")));
        rules = rules.Remove(new Uuid(1, 2), denial);
        Assert.Equal((true, 1), (Allows("10.1.0.1"), rules.RangeCount));

        bool Allows(string client) => new Authorizer([], allowsUncovered: false)
            .AllowsAny(rules, KafkaPrincipal.User("a"), IPAddress.Parse(client), AclOperation.Read, AclResourceType.Topic);
    }

    [Theory]
    [InlineData("10.0.0.0/8", "10.1.0.0/16", true)]
    [InlineData("10.0.0.0/16", "10.0.0.0/8", false)]
    [InlineData("0.0.0.0/0", "*", false)]
    public void A_range_includes_only_smaller_ones(string host, string other, bool includes) =>
        Assert.Equal(includes, AclNames.HostIncludes(host, other));

    [Theory]
    [InlineData("10.0.0.0/8", 32, ErrorCode.None, "")]
    [InlineData("10.0.0.0/8", 31, ErrorCode.UnsupportedVersion, "kafka-features")]
    [InlineData("", 32, ErrorCode.InvalidRequest, "cannot be null or empty")]
    [InlineData("10.0.0/8", 32, ErrorCode.InvalidRequest, "Invalid CIDR notation '10.0.0/8': Could not parse")]
    [InlineData("256.0.0.0/8", 32, ErrorCode.InvalidRequest, "[256] not in range")]
    [InlineData("::1/129", 32, ErrorCode.InvalidRequest, "between 0 and 128")]
    [InlineData("::ffff:127.0.0.0/104", 32, ErrorCode.InvalidRequest, "not an IPv6 address")]
    public void A_new_range_must_be_valid_and_needs_its_level(string host, short level, ErrorCode error, string message)
    {
        var request = new CreateAclsRequest { Creations = [SteppedAcls.Of("a", AclOperation.Read, "t")] };
        request.Creations[0].Host = host;

        var result = AclCreation.Decide(new MetadataImage { Features = new() { MetadataVersion = level } }, request, new Prng(1, "ids"));

        Assert.Equal((error, error == ErrorCode.None ? 1 : 0), ((ErrorCode)result.Response.Results[0].ErrorCode, result.Records.Count));
        Assert.Contains(message, result.Response.Results[0].ErrorMessage, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(30, 1)]
    [InlineData(32, 0)]
    public void A_node_warns_once_of_ranges_from_before_their_level(short level, int warnings)
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(SteppedAcls.Open));
        SecurityImage acls = SecurityImage.Empty.WithAcl(Uuid.Zero, Reading("t") with { Host = "10.0.0.0/8" });
        var image = new MetadataImage { Security = acls, Features = new() { MetadataVersion = level } };

        for (int i = 0; i < 2; i++) node.Node!.View.Authorizer!.WarnOfOldRanges(image);

        Assert.Equal(warnings, node.Log.Lines.Count(static line => line.Contains("ACLs with a range", StringComparison.Ordinal)));
    }

    private static AclImage Reading(string topic) => new(
        (sbyte)AclResourceType.Topic, topic, (sbyte)AclPatternType.Literal, "User:a", "*", (sbyte)AclOperation.Read,
        (sbyte)AclPermissionType.Allow);
}
