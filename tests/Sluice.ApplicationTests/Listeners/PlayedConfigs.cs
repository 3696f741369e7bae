using Sluice.Protocol;
using Settings = System.Collections.Generic.IReadOnlyDictionary<string, Sluice.ConfigValue>;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>
/// An admin client that knows only settings. In a text such as <c>a=1 b~2</c>, somebody has set <c>a</c>, and <c>b</c> has its default. The
/// name of an error code stands for a failure.
/// </summary>
internal sealed class PlayedConfigs : Dictionary<string, string>
{
    public List<string> Asked { get; } = [];

    public List<string> Changed { get; } = [];

    /// <summary>The name of a call, and the error with which it fails as a whole.</summary>
    public (string Call, ErrorCode Error) Failing { get; set; }

    public IAdminClient Admin => Stub.Of<IAdminClient>(Answer);

    public static Dictionary<string, ConfigValue> Parse(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToDictionary(
        static pair => pair.Split('=', '~')[0],
        static pair => new ConfigValue(pair.Split('=', '~')[1], pair.AsSpan().Contains('=') ? ConfigOrigin.Topic : ConfigOrigin.Default));

    private static Error Explain(ErrorCode code) => new(code, "", $"{code}", IsRetriable: code == ErrorCode.RequestTimedOut);

    private object Answer(string call, object?[] arguments)
    {
        if (call == Failing.Call) throw new KafkaException(Explain(Failing.Error));
        if (arguments is [IEnumerable<ConfigTarget> targets, IEnumerable<string> names, _])
            return Stub.List(targets.Select(target => Describe(target, names)));
        if (arguments is [ConfigTarget changed, IEnumerable<ConfigChange> changes, false, _])
            Changed.AddRange(changes.Select(change => $"{changed.Name} {change.Name}={change.Value}"));
        return Task.CompletedTask;
    }

    private AdminResult<ConfigTarget, Settings> Describe(ConfigTarget target, IEnumerable<string> names)
    {
        Asked.Add(target.Name);
        string text = this.GetValueOrDefault(target.Name, nameof(ErrorCode.UnknownTopicOrPartition));
        if (Enum.TryParse(text, out ErrorCode code)) return new(target, null, Explain(code));
        ConfigOrigin own = target.Type == ConfigTargetType.Group ? ConfigOrigin.Group : ConfigOrigin.Topic;
        return new(target, Parse(text).IntersectBy(names, static one => one.Key).ToDictionary(
            static one => one.Key, one => one.Value.Origin == ConfigOrigin.Topic ? one.Value with { Origin = own } : one.Value));
    }
}
