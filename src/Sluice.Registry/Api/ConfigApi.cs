using System.Text.Json;
using Sluice.Registry.Rules;
using Sluice.Registry.State;

namespace Sluice.Registry.Api;

/// <summary>The routes under <c>/config</c>.</summary>
internal static class ConfigApi
{
    private const string SentLevel = "compatibility";

    private static readonly string[] Texts = ["alias", "compatibilityGroup"];
    private static readonly string[] Flags = ["normalize", "validateFields", "validateRules"];
    private static readonly string[] Objects = ["defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet"];

    public static string ScopeOf(Call call) => call.Target.Qualify(call.Target.Path.ElementAtOrDefault(1));

    /// <summary>True if the scope needs no value of its own for a response.</summary>
    public static bool MayInherit(Call call) =>
        call.Target.Path.Length == 1 || ScopeOf(call) is "" or Subjects.Global || call.Target.Has("defaultToGlobal");

    public static byte[] Get(Call call)
    {
        string scope = ScopeOf(call);
        return Describe(call, scope) ?? throw Refusals.NoConfig(scope);
    }

    /// <summary>Changes only the fields that the request names. An empty object removes metadata or rules, and "" an alias.</summary>
    public static byte[] Put(Call call)
    {
        string scope = ScopeOf(call);
        Subjects.CheckScope(scope);
        ScopeConfig config = ScopeConfig.Read(JsonElement.Parse(CopyFields(call.Body, ScopeConfig.LevelField)));
        Contracts.Check(config["defaultMetadata"], config["defaultRuleSet"]);
        Contracts.Check(config["overrideMetadata"], config["overrideRuleSet"]);
        string[] replaced = [.. Objects.Where(name => call.Body.Field(name) is not null)];
        if (config.Fields.IsEmpty && replaced is []) throw Refusals.InvalidConfig("compatibility level", Compatibility.Levels);
        call.State.RequireWritable(scope);
        if (call.State.Configs.TryGetValue(scope, out ScopeConfig? old))
            config = new ScopeConfig(old.Fields.RemoveRange(replaced)).With(config);
        call.Change.Add(LogRecord.OfSubject(new RecordKey(RecordKey.Config, scope), config.WriteFields));
        return CopyFields(call.Body, SentLevel);
    }

    public static byte[] Delete(Call call)
    {
        string scope = ScopeOf(call);
        byte[] old = Describe(call, scope) ?? throw Refusals.NoSubject(scope);
        call.State.RequireWritable(scope);
        if (call.State.Configs.ContainsKey(scope)) call.Change.Remove(new RecordKey(RecordKey.Config, scope));
        return old;
    }

    private static byte[]? Describe(Call call, string scope)
    {
        ScopeConfig effective = call.State.ConfigOf(scope);
        if (MayInherit(call)) return JsonFields.WriteObject(effective.WriteFields);
        if (!call.State.Configs.TryGetValue(scope, out ScopeConfig? own)) return null;

        // Clients expect a level in every config.
        var shown = new ScopeConfig(own.Fields.SetItem(ScopeConfig.LevelField, effective.Fields[ScopeConfig.LevelField]));
        return JsonFields.WriteObject(shown.WriteFields);
    }

    private static byte[] CopyFields(JsonElement sent, string levelField) => JsonFields.WriteObject(json =>
    {
        if ((sent.Text(SentLevel) ?? sent.Text(ScopeConfig.LevelField)) is { } level)
            json.WriteString(levelField, Choose(level, Compatibility.Levels, "compatibility level"));
        if (sent.Text("compatibilityPolicy") is { } policy)
            json.WriteString("compatibilityPolicy", Choose(policy, Compatibility.Policies, "compatibility policy"));
        foreach (string name in Texts.Where(name => sent.Field(name) is not null)) json.WriteString(name, sent.Text(name));
        foreach (string name in Flags.Where(name => sent.Field(name) is not null))
            json.WriteBoolean(name, Choose(sent.Text(name)!, ["true", "false"], name) == "true");
        foreach (string name in Objects) json.WriteRaw(name, sent.Field(name, JsonValueKind.Object)?.ToCanonical());
    });

    private static string Choose(string sent, string[] valid, string what) =>
        Array.Find(valid, value => value.Equals(sent, StringComparison.OrdinalIgnoreCase)) ?? throw Refusals.InvalidConfig(what, valid);
}
