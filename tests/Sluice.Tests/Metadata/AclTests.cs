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
    [InlineData("10.0.0.0/8", "10.0.0.0", false)]
    public void A_host_matches_only_as_Java_prints_it(string host, string client, bool matches)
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

        ControllerResult<CreateAclsResponse> result = AclCreation.Decide(SecurityImage.Empty, request, new Prng(1, "ids"));

        Assert.Equal((0, ErrorCode.PolicyViolation), (result.Records.Count, (ErrorCode)result.Response.Results[0].ErrorCode));
    }

    [Fact]
    public void Codes_that_are_unknown_or_only_for_filters_make_no_ACL()
    {
        CreateAclsRequestCreation[] acls = [.. Enumerable.Range(0, 6).Select(_ => SteppedAcls.Of("a", AclOperation.Read, "t"))];
        (acls[0].ResourceType, acls[1].ResourceType, acls[2].ResourcePatternType) = (1, 99, 2);
        (acls[3].Operation, acls[4].Operation, acls[5].PermissionType) = (1, 35, 1);

        var result = AclCreation.Decide(SecurityImage.Empty, new CreateAclsRequest { Creations = [.. acls] }, new Prng(1, "ids"));

        Assert.Empty(result.Records);
        Assert.All(result.Response.Results, one => Assert.Equal(ErrorCode.InvalidRequest, (ErrorCode)one.ErrorCode));
    }

    [Theory]
    [InlineData(null, 1, ErrorCode.InvalidRequest)]
    [InlineData("t1", 1_000, ErrorCode.PolicyViolation)]
    public void Filters_that_concern_too_many_ACLs_delete_none(string? name, int filters, ErrorCode error)
    {
        var request = new DeleteAclsRequest { Filters = [.. Enumerable.Repeat(SteppedAcls.FilterOf(name), filters)] };

        ControllerResult<DeleteAclsResponse> result = AclDeletion.Decide(Many.Value, request);

        Assert.Equal((0, error), (result.Records.Count, (ErrorCode)result.Response.FilterResults[0].ErrorCode));
    }

    private static AclImage Reading(string topic) => new(
        (sbyte)AclResourceType.Topic, topic, (sbyte)AclPatternType.Literal, "User:a", "*", (sbyte)AclOperation.Read,
        (sbyte)AclPermissionType.Allow);
}
