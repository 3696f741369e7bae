using Successor = Sluice.Server.Hosting.Formatting.InitialController;

namespace Sluice.Server.Formatting;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Hosting.Formatting.InitialController.")]
public sealed record InitialController(int NodeId, string Host, int Port, Uuid DirectoryId)
{
    public static IReadOnlyList<InitialController> ParseAll(string text) =>
    [
        .. StorageFormatException.Translate(() => Successor.ParseAll(text))
            .Select(static voter => new InitialController(voter.NodeId, voter.Host, voter.Port, voter.DirectoryId)),
    ];

    internal Successor ToSuccessor() => new(NodeId, Host, Port, DirectoryId);
}
