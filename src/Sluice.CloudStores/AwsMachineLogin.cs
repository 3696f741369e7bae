using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.RuntimeDependencies;
using Amazon.SecurityToken;

namespace Sluice.CloudStores;

/// <summary>
/// The credentials that AWS's library finds on the machine. It asks for them twice for each request: first it awaits them, and then it
/// blocks. If they are about to expire, it downloads them both times. So it must leave the thread of the socket in between.
/// </summary>
internal sealed class AwsMachineLogin : AWSCredentials
{
    /// <summary>For a web identity, the library would look for the token service's client by reflection, which native code lacks.</summary>
    static AwsMachineLogin() => GlobalRuntimeDependencyRegistry.Instance.RegisterSecurityTokenServiceClient(CreateTokenClient);

    public override ImmutableCredentials GetCredentials() => DefaultAWSCredentialsIdentityResolver.GetCredentials().GetCredentials();

    public override async Task<ImmutableCredentials> GetCredentialsAsync()
    {
        try
        {
            AWSCredentials found = await DefaultAWSCredentialsIdentityResolver.GetCredentialsAsync();
            return await found.GetCredentialsAsync();
        }
        finally
        {
            await Task.Yield();
        }
    }

    private static AmazonSecurityTokenServiceClient CreateTokenClient(CreateInstanceContext context)
    {
        // The login must end even if the call that began it has been given up, because others wait for it. Nothing may read the
        // ServiceURL before the region is set, or the library forgets AWS_ENDPOINT_URL_STS.
        var config = new AmazonSecurityTokenServiceConfig
        {
            HttpClientFactory = new AwsHttpClients(TimeSpan.FromSeconds(10)),
            RegionEndpoint = context.SecurityTokenServiceClientContextData.Region,
        };
        return new AmazonSecurityTokenServiceClient(new AnonymousAWSCredentials(), config);
    }
}
