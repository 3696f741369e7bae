using Sluice.Cli.Commands.Contexts;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Engines.Membership;
using Sluice.Cli.Support.Clients;

namespace Sluice.Cli.Commands.Users;

/// <summary>Puts a changed password into the contexts and the <c>admin.properties</c> that would otherwise stop working.</summary>
internal sealed class SavedPasswords(CommandRun run, ChosenCluster cluster, string user, string password)
{
    /// <summary>The logins that are known to be this cluster's. Through tunnels, several clusters may have the same address.</summary>
    private readonly HashSet<SavedLogin?> _outdated = [SavedLogin.Find(cluster.Properties.Values)];

    /// <param name="folder">The cluster's folder from <c>cluster init</c>, or null.</param>
    public void Update(ClusterFolder? folder)
    {
        if (folder is not null && File.Exists(folder.LoginFile)) Attempt(folder.LoginFile, () => UpdateFolder(folder));
        var contexts = new ContextStore(run.Terminal.GetVariable);
        foreach (string name in contexts.List()) Attempt(contexts.GetPath(name), () => UpdateContext(contexts, name));
        if (SavedLogin.Find(cluster.Properties.Values)?.User == user)
            run.Say("That is your own login. Change it wherever else you keep it, such as in files for --command-config.");
        if (folder is null && user == NewNode.Administrator)
            run.Say("If the cluster has a folder from 'cluster init', run the same command with --dir to update its admin.properties.");
    }

    private static string[] Split(string addresses) => addresses.Split(',', StringSplitOptions.TrimEntries);

    private void UpdateFolder(ClusterFolder folder)
    {
        Dictionary<string, string> settings = folder.ReadLogin();
        if (SavedLogin.Find(settings) is not { Password: not null } login || login.User != user) return;
        _outdated.Add(login);
        folder.WriteLogin(login.Replace(settings, password));
        folder.NotePasswordChange(DateTimeOffset.UtcNow);
        run.Say($"Updated the password in {folder.LoginFile}.");
    }

    private void UpdateContext(ContextStore contexts, string name)
    {
        IReadOnlyDictionary<string, string> settings = contexts.Read(name);
        if (SavedLogin.Find(settings) is not { } login || login.User != user || login.Password == password) return;
        string[] addresses = Split(settings.GetValueOrDefault(ChosenCluster.AddressSetting, ""));
        if (!addresses.Intersect(Split(cluster.Address), StringComparer.OrdinalIgnoreCase).Any()) return;
        if (login.Password is null || !_outdated.Contains(login))
        {
            run.Warn($"The context \"{name}\" logs in as {user}, and was not updated. Change its password: see {contexts.GetPath(name)}.");
            return;
        }
        contexts.Write(name, login.Replace(settings, password));
        run.Say($"Updated the password of the context \"{name}\".");
    }

    /// <summary>The cluster has the new password already, so one file must not keep the others from getting it.</summary>
    private void Attempt(string file, Action update)
    {
        try
        {
            update();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CommandFailedException)
        {
            run.Warn($"Cannot update {file}. {e.Message}\nIf it has the old password, change it there.");
        }
    }
}
