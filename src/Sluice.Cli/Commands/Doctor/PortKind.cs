namespace Sluice.Cli.Commands.Doctor;

/// <summary>What a <see cref="PortProbe"/> has found at an address. The later a value is, the further the probe has come.</summary>
internal enum PortKind
{
    UnknownHost,
    Refused,

    /// <summary>The connection was neither accepted nor refused.</summary>
    Unreachable,

    /// <summary>The connection was accepted, but nothing was sent.</summary>
    Silent,

    /// <summary>The connection was accepted and closed.</summary>
    Closed,
    Tls,
    Http,
    OtherProtocol,

    /// <summary>A broker without TLS, although the settings ask for it.</summary>
    NoTls,

    /// <summary>TLS or SASL has failed.</summary>
    LoginFailed,
    Controller,
    Broker,
}
