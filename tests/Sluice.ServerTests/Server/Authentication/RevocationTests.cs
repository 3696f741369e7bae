using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Security.Sasl;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.Tests.Server.Authentication;

public sealed class RevocationTests
{
    private static readonly ScramAlgorithm Sha256 = ScramAlgorithm.Sha256;
    private static readonly ScramAlgorithm Sha512 = ScramAlgorithm.Sha512;

    private readonly SteppedCluster _cluster = new(
        3, seed: 1, isDynamic: false,
        [.. SteppedLogins.Plain("admin", "alice"), ("delegation.token.secret.key", "key")],
        rolesOf: static _ => ProcessRoles.Broker | ProcessRoles.Controller);

    private readonly SteppedClient _admin;

    public RevocationTests()
    {
        foreach (SteppedMember member in _cluster.Members) member.Start();
        Assert.True(_cluster.RunUntil(() => _cluster.Members.All(static member => member.IsServing)));
        _admin = _cluster.Members[0].Connect().LogIn("admin");
        SetPassword("alice", Sha256);
        SetPassword("bob", Sha256);
    }

    [Fact]
    public void Idle_connections_of_a_deleted_user_end_on_all_nodes_although_it_is_created_again()
    {
        SteppedClient[] old = [LogIn("alice", node: 0), LogIn("alice", node: 1), LogIn("alice", node: 2)];
        SteppedClient bob = LogIn("bob"), namesake = _cluster.Members[0].Connect().LogIn("alice");

        Delete("alice", Sha256);
        SetPassword("alice", Sha256);

        Assert.All(old, client => Assert.True(HasEnded(client)));
        Assert.All([bob, namesake, LogIn("alice")], static client => Assert.True(client.IsServed()));
    }

    [Fact]
    public void A_waiting_fetch_of_a_deleted_user_gets_no_later_record()
    {
        _admin.CreateTopic("t");
        Spread();
        int leader = _admin.Metadata("t").Partitions[0].LeaderId - 1;
        SteppedClient alice = LogIn("alice", leader);
        FetchRequest fetch = SteppedRequests.FetchOf("t", (0, 0));
        (fetch.MinBytes, fetch.MaxWaitMs) = (1, 60_000);
        alice.Send(ApiKey.Fetch, SteppedRequests.FetchVersion, fetch);
        Assert.False(HasEnded(alice));

        Delete("alice", Sha256);
        Assert.Equal(0, LogIn("bob", leader).Produce("t", 0, Batches.Of("secret")).ErrorCode);

        Assert.Equal((true, 0), (HasEnded(alice), alice.BytesWaiting));
    }

    [Fact]
    public void A_user_who_deletes_itself_gets_the_response_before_its_connection_ends()
    {
        var request = new AlterUserScramCredentialsRequest { Deletions = [new() { Name = "alice", Mechanism = Sha256.Code }] };
        for (int node = 0; node < 3; node++)
        {
            SetPassword("alice", Sha256);
            SteppedClient alice = LogIn("alice", node);

            var response = alice.Call<AlterUserScramCredentialsResponse>(ApiKey.AlterUserScramCredentials, 0, request);

            Assert.Equal(0, response.Results[0].ErrorCode);
            Assert.True(HasEnded(alice));
        }
    }

    [Fact]
    public void A_new_password_and_a_change_of_the_mechanism_end_neither_connections_nor_tokens()
    {
        SteppedClient alice = LogIn("alice"), job = LogIn(CreateToken(alice));

        SetPassword("alice", Sha256, "new");
        SetPassword("alice", Sha512, "new");
        Delete("alice", Sha256);

        Assert.Equal((true, true), (alice.IsServed(), job.IsServed()));
    }

    [Fact]
    public void Tokens_that_a_deleted_user_owns_or_has_requested_end_with_their_connections()
    {
        SteppedClient alice = LogIn("alice"), bob = LogIn("bob");
        CreateDelegationTokenResponse[] tokens = [CreateToken(bob, "alice"), CreateToken(alice, "bob"), CreateToken(bob)];
        SteppedClient[] jobs = [.. tokens.Select(LogIn)];

        Delete("alice", Sha256);

        Assert.Equal([true, true, false], jobs.Select(HasEnded));
        Assert.Equal([tokens[2].TokenId], _cluster.Members[2].Metadata!.Image.Security.DelegationTokens.Keys);
    }

    [Fact]
    public void A_request_for_a_token_that_arrives_just_after_the_deletion_is_refused()
    {
        // This connection uses PLAIN, so it stays, like one at a broker that has not heard of the deletion yet.
        SteppedClient late = _cluster.Members[1].Connect().LogIn("alice");
        Delete("alice", Sha256);
        Assert.Equal(ErrorCode.DelegationTokenRequestNotAllowed, (ErrorCode)CreateToken(late).ErrorCode);

        SetPassword("alice", Sha256);
        Assert.Equal(0, CreateToken(late).ErrorCode);
    }

    [Fact]
    public void Renewing_a_token_keeps_its_connections_and_expiring_it_ends_them()
    {
        SteppedClient alice = LogIn("alice");
        CreateDelegationTokenResponse token = CreateToken(alice);
        SteppedClient job = LogIn(token);

        alice.Call<RenewDelegationTokenResponse>(
            ApiKey.RenewDelegationToken, 2, new RenewDelegationTokenRequest { Hmac = token.Hmac, RenewPeriodMs = -1 });
        Assert.False(HasEnded(job));
        alice.Call<ExpireDelegationTokenResponse>(
            ApiKey.ExpireDelegationToken, 2, new ExpireDelegationTokenRequest { Hmac = token.Hmac, ExpiryTimePeriodMs = 0 });
        Assert.Equal((true, false), (HasEnded(job), HasEnded(alice)));
    }

    [Fact]
    [TakesEffect(RevokedCredentials.Setting)]
    public void Without_the_setting_connections_and_tokens_stay_as_in_Kafka()
    {
        SteppedClient alice = LogIn("alice");
        CreateDelegationTokenResponse token = CreateToken(alice);
        Assert.Equal(ErrorCode.None, _admin.AlterBrokers((RevokedCredentials.Setting, "false")));

        Delete("alice", Sha256);

        Assert.Equal((true, true), (alice.IsServed(), LogIn(token).IsServed()));
    }

    [Fact]
    public void A_snapshot_that_skips_a_deletion_still_revokes_the_old_credential_and_its_token()
    {
        string token = CreateToken(LogIn("alice")).TokenId;
        MetadataImage before = _cluster.Members[0].Metadata!.Image;
        Delete("alice", Sha256);
        SetPassword("alice", Sha256, "new");

        var delta = MetadataDelta.Between(before, _cluster.Members[0].Metadata!.Image);

        Assert.Equal(["alice", token], delta.Revoked);
    }

    private void Spread() => _cluster.RunUntil(static () => false, maxMs: 1000);

    private bool HasEnded(SteppedClient client) => _cluster.RunUntil(() => !client.Pump() && client.IsClosed, maxMs: 1000);

    private SteppedClient LogIn(string user, int node = 1) => _cluster.Members[node].Connect().LogIn(Sha256.Name, user, "secret");

    private SteppedClient LogIn(CreateDelegationTokenResponse token) =>
        _cluster.Members[2].Connect().LogIn(Sha512.Name, token.TokenId, Convert.ToBase64String(token.Hmac), isToken: true);

    private CreateDelegationTokenResponse CreateToken(SteppedClient requester, string? owner = null)
    {
        var token = requester.Call<CreateDelegationTokenResponse>(
            ApiKey.CreateDelegationToken, 3, new CreateDelegationTokenRequest { OwnerPrincipalType = "User", OwnerPrincipalName = owner });
        Spread();
        return token;
    }

    private void SetPassword(string user, ScramAlgorithm algorithm, string password = "secret") => Alter(new()
    {
        Upsertions =
        [
            new()
            {
                Name = user, Mechanism = algorithm.Code, Iterations = ScramAlgorithm.MinIterations, Salt = [1],
                SaltedPassword = algorithm.SaltPassword(password, [1], ScramAlgorithm.MinIterations),
            },
        ],
    });

    private void Delete(string user, ScramAlgorithm algorithm) =>
        Alter(new() { Deletions = [new() { Name = user, Mechanism = algorithm.Code }] });

    private void Alter(AlterUserScramCredentialsRequest request)
    {
        Assert.Equal(0, _admin.Call<AlterUserScramCredentialsResponse>(ApiKey.AlterUserScramCredentials, 0, request).Results[0].ErrorCode);
        Spread();
    }
}
