using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Sluice.Base;
using Sluice.Logins;
using Sluice.Security;
using Sluice.Security.OAuth;
using Xunit;

namespace Sluice.ApplicationTests.HostedKafka;

/// <summary>
/// Logins that only settings ask for. Each test gives its credentials, or the address of an imitation on this machine, because the search
/// of an SDK would ask the metadata service.
/// </summary>
public sealed class CloudLoginTests
{
    private const string MskHost = "b-1.shop.abc123.c2.kafka.eu-west-1.amazonaws.com";
    private const string HubsHost = "shop.servicebus.windows.net";
    private const string Handler = "sasl.login.callback.handler.class=";
    private const string OAuthEntry = "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";
    private const string SpringHandler = "com.azure.spring.cloud.service.implementation.kafka.KafkaOAuth2AuthenticateCallbackHandler";
    private const string Keys = "awsRoleAccessKeyId=\"USER\" awsRoleSecretAccessKey=\"secret\"";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("AWS_MSK_IAM", "", "localhost", "AmazonMsk")]
    [InlineData("OAUTHBEARER", Handler + "software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler", "kafka.internal", "AmazonMsk")]
    [InlineData("OAUTHBEARER", "sasl.jaas.config=shaded.software.amazon.msk.auth.iam.IAMLoginModule required;", "localhost", "AmazonMsk")]
    [InlineData("OAUTHBEARER", "", MskHost, "AmazonMsk")]
    [InlineData("OAUTHBEARER", Handler + SpringHandler, "localhost", "AzureEventHubs")]
    [InlineData("OAUTHBEARER", "sasl.client.callback.handler.class=a.AzureEntraLoginCallbackHandler", "localhost", "AzureEventHubs")]
    [InlineData("OAUTHBEARER", OAuthEntry + ";", HubsHost, "AzureEventHubs")]
    [InlineData("OAUTHBEARER", "", "localhost", null)]
    [InlineData("OAUTHBEARER", "", "shop.servicebus.windows.net.example.com", null)]
    [InlineData("OAUTHBEARER", "", "ec2-1-2-3-4.eu-west-1.compute.amazonaws.com", null)]
    [InlineData("OAUTHBEARER", "sasl.oauthbearer.token.endpoint.url=https://login.example", HubsHost, null)]
    [InlineData("OAUTHBEARER", "sasl.oauthbearer.metadata.authentication.type=azure_imds", HubsHost, null)]
    [InlineData("OAUTHBEARER", OAuthEntry + " clientId=\"shop\" clientSecret=\"secret\";", HubsHost, null)]
    [InlineData("OAUTHBEARER", Handler + "com.example.OwnHandler", MskHost, null)]
    [InlineData("SCRAM-SHA-512", "", MskHost, null)]
    public void A_class_of_Java_or_else_the_host_tells_the_service(string mechanism, string setting, string host, string? package)
    {
        var config = Config.Parse<ClientConfig>(setting);
        var settings = new OAuthSettings(new SecurityConfig(config.Get, File.ReadAllBytes, static () => 0, new SystemRandom()));
        Assert.Equal(package, CloudService.Find(mechanism, settings, host)?.Package.Split('.')[^1]);
    }

    [Theory]
    [InlineData(MskHost, "eu-west-1")]
    [InlineData("boot-abc123.c1.kafka-serverless.ap-northeast-2.amazonaws.com", "ap-northeast-2")]
    [InlineData("b-2.shop.abc123.c3.kafka.cn-north-1.amazonaws.com.cn", "cn-north-1")]
    [InlineData("b-1.us-east-1.abc123.c1.kafka.us-gov-west-1.amazonaws.com", "us-gov-west-1")]
    [InlineData("kafka.internal", null)]
    public void The_host_of_MSK_names_its_region(string host, string? region) => Assert.Equal(region, MskLogin.FindRegion(host));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_settings_of_Java_for_MSK_assume_their_role_and_log_in_without_a_warning()
    {
        ConcurrentQueue<string> calls = [];
        await using WebApplication tokenService = await ServeAsync("AWS_ENDPOINT_URL_STS", async context =>
        {
            IFormCollection form = await context.Request.ReadFormAsync();
            bool isUser = context.Request.Headers.Authorization.ToString().Contains("Credential=USER/", StringComparison.Ordinal);
            calls.Enqueue($"{form["RoleArn"]} {form["RoleSessionName"]} {form["ExternalId"]} {isUser}");
            await context.Response.WriteAsync("""
                <AssumeRoleResponse><AssumeRoleResult><Credentials>
                <AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>other</SecretAccessKey><SessionToken>session</SessionToken>
                </Credentials></AssumeRoleResult></AssumeRoleResponse>
                """);
        });

        string token = await LogInAsync(MskHost, $"""
            sasl.mechanism=AWS_MSK_IAM
            sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler
            sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required {Keys} \
                awsRoleArn="arn:aws:iam::123456789012:role/shop" awsRoleSessionName="till" awsRoleExternalId="42";
            """);

        Assert.Equal(["arn:aws:iam::123456789012:role/shop till 42 True"], calls);
        Assert.Matches(
            @"^https://kafka\.eu-west-1\.amazonaws\.com/.*Credential=ROLE%2F\d{8}%2Feu-west-1%2Fkafka-cluster",
            Encoding.UTF8.GetString(Base64Url.DecodeFromChars(token)));
    }

    [Fact]
    public async Task The_settings_of_Spring_for_Event_Hubs_log_in_as_their_managed_identity()
    {
        Environment.SetEnvironmentVariable("IDENTITY_HEADER", "secret");
        await using WebApplication identities = await ServeAsync("IDENTITY_ENDPOINT", static context =>
        {
            IQueryCollection query = context.Request.Query;
            string token = Convert.ToHexString(Encoding.UTF8.GetBytes($"{query["client_id"]} {query["resource"]}"));
            long end = TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeSeconds();
            return context.Response.WriteAsync($$"""{"access_token":"{{token}}","expires_on":"{{end}}","token_type":"Bearer"}""");
        });

        string token = await LogInAsync(HubsHost, $"""
            sasl.mechanism=OAUTHBEARER
            {Handler}{SpringHandler}
            {OAuthEntry} azure.credential.managed-identity-enabled="true" azure.credential.client-id="till";
            """);

        Assert.Equal($"till https://{HubsHost}", Encoding.UTF8.GetString(Convert.FromHexString(token)));
    }

    [Theory]
    [InlineData(MskHost, "awsProfileName=\"nobody-has-this-profile\"", "no profile \"nobody-has-this-profile\"")]
    [InlineData(MskHost, "awsRoleAccessKeyId=\"USER\"", "awsRoleSecretAccessKey")]
    [InlineData(HubsHost, "azure.credential.client-secret=\"secret\"", "azure.profile.tenant-id")]
    [InlineData(HubsHost, "clientId=\"a\" tenantId=\"b\" certificate=\"missing.pfx\"", "missing.pfx")]
    public void An_identity_that_is_incomplete_is_refused_when_the_client_is_created(string host, string options, string advice)
    {
        var config = Config.Parse<ClientConfig>(
            $"bootstrap.servers={host}:9093\nsecurity.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\n{OAuthEntry} {options};");
        Assert.Contains(advice, Assert.Throws<ConfigException>(() => new KafkaClient(config)).Message, StringComparison.Ordinal);
    }

    /// <summary>Sends a record through the gateway, which stands for the host, and returns the token of the login.</summary>
    private static async Task<string> LogInAsync(string host, string settings)
    {
        await using Gateway gateway = await Gateway.StartAsync();
        string? token = null;
        gateway.Accepts = login => (token = BearerMessage.Parse(Encoding.UTF8.GetBytes(login)).Token).Length > 0;
        gateway.Alias = host;
        var options = new KafkaClientOptions();
        gateway.Configure(options);
        var config = Config.Parse<ClientConfig>($"bootstrap.servers={host}:9093\nsecurity.protocol=SASL_PLAINTEXT\n{settings}");
        Assert.Empty(config.Check());
        await using var client = new KafkaClient(config, options);
        await client.ProduceAsync("orders", "a", Token);
        return token!;
    }

    /// <summary>Starts an imitation on this machine, and puts its address into the variable that an SDK reads.</summary>
    private static async Task<WebApplication> ServeAsync(string variable, RequestDelegate respond)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        WebApplication server = builder.Build();
        server.Run(respond);
        await server.StartAsync(Token);
        Environment.SetEnvironmentVariable(variable, server.Urls.Single());
        return server;
    }
}
