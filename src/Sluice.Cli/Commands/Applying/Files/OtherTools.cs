using System.Text.RegularExpressions;

namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>Recognizes the files of other tools, so that each gets one sentence instead of a mistake for each key.</summary>
internal static partial class OtherTools
{
    private const string JikkouGroup = "jikkou.io";

    /// <summary>Returns why the document is not applied, or null if it is of no known tool.</summary>
    public static string? Recognize(YamlValue root) => FindTool(root) is { } tool ? Describe(tool) : null;

    /// <summary>The same for a text that is not YAML.</summary>
    public static string? RecognizeTemplate(string text)
    {
        if (TerraformResource().IsMatch(text)) return Describe("Terraform");
        if (!Placeholder().IsMatch(text)) return null;
        return text.Contains(JikkouGroup, StringComparison.Ordinal)
            ? Describe("Jikkou")
            : "This is not valid YAML, and looks like a template. Render it first, as in: helm template . | sluice apply -";
    }

    private static string Describe(string tool) => $"This is a file of {tool}. Only Sluice's format and Strimzi's are read. "
        + $"To convert it, run 'sluice apply --export' on a cluster that {tool} has set up.";

    private static string? FindTool(YamlValue root)
    {
        if (root["apiVersion"]?.Text is { } version) return FindOwnerOfApi(version);
        if (root["meta"] is not null && root["spec"] is not null) return "topicctl";

        bool isTopology = root["context"] is not null && root["projects"] is not null;
        bool hasRoles = HasEntryWith(root["roles"]?["rules"] ?? root["roles"], "acls");
        if (isTopology || HasEntryWith(root["plans"], "alias") || hasRoles) return "JulieOps";

        // A file of kafka-gitops that has only topics is one in Sluice's format too.
        bool hasOwners = HasEntryWith(root["services"], "type") || HasEntryWith(root["users"], "roles", "principal");
        bool hasAcls = (root["customServiceAcls"] ?? root["customUserAcls"] ?? root["aclPlans"]) is not null;
        bool hasOptions = root["settings"]?.Entries?.Keys.Any(static key => key is "ccloud" or "files" or "topics" or "services") == true;
        if (hasOwners || hasAcls || hasOptions) return "kafka-gitops";
        return null;
    }

    private static string? FindOwnerOfApi(string version)
    {
        string group = version.Split('/')[0];
        if (group.EndsWith(JikkouGroup, StringComparison.Ordinal)) return "Jikkou";
        return group switch
        {
            "kafka.aiven.io" or "iam.confluent.cloud" => "Jikkou",
            "platform.confluent.io" => "Confluent for Kubernetes",
            "cluster.redpanda.com" => "Redpanda's operator",
            _ => null,
        };
    }

    private static bool HasEntryWith(YamlValue? section, params string[] keys) =>
        (section?.Items ?? section?.Entries?.Values ?? []).Any(entry => keys.Any(key => entry[key] is not null));

    [GeneratedRegex("^resource \"", RegexOptions.Multiline)]
    private static partial Regex TerraformResource();

    [GeneratedRegex(@"^[^#\n]*\{[{%]", RegexOptions.Multiline)]
    private static partial Regex Placeholder();
}
