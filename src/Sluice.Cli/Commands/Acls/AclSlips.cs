using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Sluice.Metadata.Acls;

namespace Sluice.Cli.Commands.Acls;

/// <summary>Refuses ACLs that a cluster would store, but that would match nothing. Whoever denies with one believes to be safe.</summary>
internal static partial class AclSlips
{
    /// <summary>Checks the user and the host as they were typed. Any name is possible, so a whole principal is taken as it is.</summary>
    public static void Refuse(string user, string? host)
    {
        bool isPrincipal = user.StartsWith("User:", StringComparison.Ordinal) || UserAliases.IsGroup(user);
        if (!isPrincipal && NoSingleUser().IsMatch(user))
        {
            throw CommandFailedException.Usage($"\"{user}\" is hardly the name of a user. ACLs know no lists or patterns of users."
                + $"\nName one user, a group as Group:NAME, or '*' for all. If this is the name, write User:{user}");
        }
        if (IPAddress.TryParse(host, out IPAddress? address) && address.AddressFamily == AddressFamily.InterNetwork && $"{address}" != host)
            throw CommandFailedException.Usage($"--host {host} would mean {address}. Write one whole address, without leading zeros.");
    }

    public static void RefuseTopic(string name)
    {
        if (name == "*" || name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-')) return;
        throw CommandFailedException.Usage($"No topic can have the name \"{name}\".\nRepeat --topic for several, or use --prefix.");
    }

    /// <summary>The names in certificates have commas and stars too, but also an equals sign.</summary>
    [GeneratedRegex(@"^(?i:user|group):|^(?!\*\z)[^=,*]*[,*][^=]*\z")]
    private static partial Regex NoSingleUser();
}
