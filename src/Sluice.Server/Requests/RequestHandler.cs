using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Wire;
using Sluice.Server.Network;
using Sluice.Server.Network.Authorization;
using Sluice.Server.Replicas;

namespace Sluice.Server.Requests;

/// <summary>
/// Serves the requests of one API, in all versions. A handler translates between messages and the parts that know the rules. It responds
/// to each request exactly once: at once, or later from the lane that has the result. One instance serves all loops, so it has no state.
/// </summary>
internal abstract class RequestHandler
{
    /// <summary>The API that this handler serves.</summary>
    public abstract ApiKey Key { get; }

    /// <summary>True if requests must pass <see cref="Access.Admit"/> before they are served.</summary>
    internal virtual bool IsGuarded => false;

    /// <summary>
    /// Reads the body of a request and serves it. The connection is closed if this throws <see cref="WireFormatException"/>.
    /// </summary>
    /// <param name="context">The request, and the way to respond to it.</param>
    /// <param name="view">What the node knows. Use this one view for the whole request.</param>
    /// <param name="loop">The state of the processor loop that runs this call.</param>
    /// <param name="body">The frame from the first byte after its header.</param>
    internal abstract void Handle(RequestContext context, BrokerView view, LoopState loop, ref WireReader body);
}

/// <summary>A handler that reads the request into its generated message and doesn't need the state of the loop.</summary>
internal abstract class RequestHandler<TRequest> : RequestHandler
    where TRequest : class, IMessage, new()
{
    internal sealed override bool IsGuarded => true;

    /// <inheritdoc/>
    internal sealed override void Handle(RequestContext context, BrokerView view, LoopState loop, ref WireReader body)
    {
        var request = new TRequest();
        request.Read(ref body, context.ApiVersion);
        ErrorCode error = IsEnabled(view) ? Admit(context, view, request) : ErrorCode.UnsupportedVersion;
        if (error == ErrorCode.None) Handle(context, view, request);
        else if (Refuse(request, error, context.ApiVersion) is { } refusal) context.Respond(refusal);
        else context.Close(CloseReason.RefusedRequest, $"The error is {error.KafkaName()}.");
    }

    /// <summary>Serves the request.</summary>
    protected abstract void Handle(RequestContext context, BrokerView view, TRequest request);

    /// <summary>Returns why the sender may not make the request, or no error.</summary>
    protected virtual ErrorCode Admit(RequestContext context, BrokerView view, TRequest request) =>
        view.AccessOf(context).Admit(GroupOf(request));

    /// <summary>Returns false if the cluster lacks a feature that the API needs.</summary>
    protected virtual bool IsEnabled(BrokerView view) => true;

    /// <summary>Returns the id of the group that the whole request concerns, if there is one.</summary>
    protected virtual string? GroupOf(TRequest request) => null;

    /// <summary>Creates the response if the whole request fails with this error. Without one, the connection is closed.</summary>
    protected virtual IMessage? Refuse(TRequest request, ErrorCode error) => null;

    /// <summary>The same, for a response that depends on the version.</summary>
    protected virtual IMessage? Refuse(TRequest request, ErrorCode error, short version) => Refuse(request, error);
}
