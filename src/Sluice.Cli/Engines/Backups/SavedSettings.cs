namespace Sluice.Cli.Engines.Backups;

/// <summary>The settings that were in effect in a cluster, but may not be in its metadata, because brokers have them in files.</summary>
/// <param name="TopicDefaults">What applied to topics without a value of their own, by the names of topic settings.</param>
/// <param name="Brokers">Some settings that only files can have. It is empty if the user may not read the brokers' settings.</param>
internal sealed record SavedSettings(Dictionary<string, string> TopicDefaults, Dictionary<string, string> Brokers);
