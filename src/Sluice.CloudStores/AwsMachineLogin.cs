using Amazon.Runtime;
using Amazon.Runtime.Credentials;

namespace Sluice.CloudStores;

/// <summary>
/// The credentials that AWS's library finds on the machine. It asks for them twice for each request: first it awaits them, and then it
/// blocks. If they are about to expire, it downloads them both times. So it must leave the thread of the socket in between.
/// </summary>
internal sealed class AwsMachineLogin : AWSCredentials
{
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
}
