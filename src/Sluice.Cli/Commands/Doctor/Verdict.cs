namespace Sluice.Cli.Commands.Doctor;

/// <summary>How bad a <see cref="Finding"/> is.</summary>
internal enum Verdict
{
    Ok,

    /// <summary>Clients work now, but somebody should look at it.</summary>
    Warning,

    /// <summary>Something does not work for clients.</summary>
    Problem,
}
