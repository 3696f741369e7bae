namespace Sluice.Security.Sasl;

/// <summary>A way to log in at one listener. All its connections share it, on any thread.</summary>
public interface ISaslMechanism
{
    /// <summary>The name in <c>sasl.enabled.mechanisms</c>.</summary>
    string Name { get; }

    /// <summary>Begins to check a login. It doesn't block.</summary>
    ISaslServer AcceptLogin();
}
