using System.Runtime.InteropServices;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Protocol.Errors;
using Sluice.Server.Network;

namespace Sluice.Server.Requests;

/// <summary>
/// The checks of a changed configuration that only the broker itself can make, before the controller decides: that the request reached
/// the right broker, that its numbers of threads change in small steps, and that the settings go together with those in its file. Otherwise
/// a change could shut out all clients, or could not be applied.
/// </summary>
internal sealed class ConfigChangePrecheck(BrokerView view)
{
    private static readonly string[] ThreadCounts =
    [
        "num.io.threads", "num.network.threads", "num.replica.fetchers", "num.recovery.threads.per.data.dir", "background.threads",
        "log.cleaner.threads",
    ];

    /// <summary>
    /// Removes the resources that this broker refuses from a request, and returns the results to send for them. The controller decides on
    /// the rest. It also gets requests directly; nothing is refused then.
    /// </summary>
    /// <param name="context">The request.</param>
    /// <param name="resources">What it changes.</param>
    /// <param name="nameOf">The type and the name of a resource.</param>
    /// <param name="changesOf">The changed settings of a resource.</param>
    /// <param name="decide">What a controller with the metadata and the file of this broker would decide.</param>
    /// <param name="refuse">Creates the result for a refused resource.</param>
    public List<TResult> TakeRefused<TResource, TResult>(
        RequestContext context, List<TResource> resources, Func<TResource, (sbyte Type, string Name)> nameOf,
        Func<TResource, IEnumerable<(string Name, string? Value)>> changesOf, Func<Controller, TResource, ApiError> decide,
        Func<TResource, ErrorCode, string?, TResult> refuse)
    {
        if (context.Listener.Kind == ListenerKind.Controller) return [];
        List<TResult> results = [];
        HashSet<(sbyte Type, string Name)> refused = [];
        Dictionary<(sbyte Type, string Name), int> times = [];
        foreach (TResource resource in resources)
            CollectionsMarshal.GetValueRefOrAddDefault(times, nameOf(resource), out _)++;
        Controller? controller = null;
        foreach (TResource resource in resources)
        {
            (sbyte type, string name) = nameOf(resource);
            if (times[(type, name)] > 1) continue; // the controller refuses them
            ApiError error = Check(new ConfigResource((ConfigResourceType)type, name), changesOf(resource));
            bool isOwn = type == (sbyte)ConfigResourceType.Broker && name.Length > 0;
            if (!error.IsFailure && isOwn)
            {
                // This broker has many names, such as 1 and 01, and each decision takes a while.
                error = controller is null
                    ? decide(controller = CreateController(), resource)
                    : new ApiError(ErrorCode.InvalidRequest, "Each resource must appear at most once.");
            }
            if (!error.IsFailure) continue;
            results.Add(refuse(resource, error.Code, error.Text));
            refused.Add((type, name));
        }
        resources.RemoveAll(resource => refused.Contains(nameOf(resource)));
        return results;
    }

    private Controller CreateController() =>
        new(new ControllerSettings(view.NodeId, view.ClusterId, view.Settings.Properties.ToDictionary()), view.Image);

    private ApiError Check(ConfigResource resource, IEnumerable<(string Name, string? Value)> changes)
    {
        bool isLogger = resource.Type == ConfigResourceType.BrokerLogger;
        if (!isLogger && (resource.Type != ConfigResourceType.Broker || resource.Name.Length == 0))
            return resource.Type == ConfigResourceType.Broker ? CheckThreads(changes) : ApiError.None;
        if (!resource.TryGetNodeId(out int nodeId))
            return new ApiError(ErrorCode.InvalidRequest, $"Node id must be an integer, but it is: {resource.Name}");
        if (nodeId != view.NodeId)
            return new ApiError(ErrorCode.InvalidRequest, $"Unexpected broker id, expected {view.NodeId}, but received {resource.Name}");
        return isLogger ? new ApiError(ErrorCode.InvalidRequest, "AlterConfigs can't change log levels. Use IncrementalAlterConfigs.")
            : CheckThreads(changes);
    }

    private ApiError CheckThreads(IEnumerable<(string Name, string? Value)> changes)
    {
        foreach ((string name, string? value) in changes)
        {
            if (!ThreadCounts.Contains(name) || value is null || !SettingText.TryInt(value, out int to)) continue;
            if (ConfigChangeValidation.CheckThreads(name, view.TopicSettings.Layers.Int(name), to) is { } refused)
                return new ApiError(ErrorCode.InvalidRequest, refused);
        }
        return ApiError.None;
    }
}
