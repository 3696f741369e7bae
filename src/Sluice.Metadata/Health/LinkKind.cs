namespace Sluice.Metadata.Health;

/// <summary>Whom a probed port serves. Nodes tell one another these numbers, so they must not change.</summary>
internal enum LinkKind : sbyte
{
    Broker = 0,
    Controller = 1,
    Client = 2,
}
