using Sluice.Cli.Support.Terminals.Tables;

namespace Sluice.Cli.Engines;

/// <summary>What an engine needs of the command that runs it: a way to tell the user something.</summary>
internal interface IReporter
{
    void Say(string text);

    void Warn(string text);

    void Print(Table table);

    /// <inheritdoc cref="Support.Terminals.Waits.For(string)"/>
    IDisposable WaitFor(string what);

    /// <returns>The failure's exit code.</returns>
    int Report(CommandFailedException failure);

    /// <summary>Returns the failure with advice, or null if the exception is not one that a user can cause.</summary>
    CommandFailedException? Explain(Exception e);
}
