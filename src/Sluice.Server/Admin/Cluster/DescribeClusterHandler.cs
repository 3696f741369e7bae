using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Server.Network;
using Sluice.Server.Replicas;
using Sluice.Server.Requests;
using Sluice.Server.Runtime;
using Sluice.Server.Vitals;

namespace Sluice.Server.Admin.Cluster;

/// <summary>
/// 60 DescribeCluster (KIP-700, KIP-919, KIP-1073): lists the brokers. On a listener for controllers it lists the controllers. In tagged
/// fields, it also answers the probes of other nodes, and tells which nodes are sick.
/// </summary>
internal sealed class DescribeClusterHandler(Func<int> leaderId, VitalsMonitor vitals, BlockingPool? pool)
    : RequestHandler<DescribeClusterRequest>
{
    private const sbyte Brokers = 1;
    private const sbyte Controllers = 2;

    public override ApiKey Key => ApiKey.DescribeCluster;

    /// <summary>Vitals can get a broker demoted, so a probe needs the permission of a heartbeat.</summary>
    protected override ErrorCode Admit(RequestContext context, BrokerView view, DescribeClusterRequest request)
    {
        if (AuditRequests.IsFor(request)) return AuditRequests.Admit(context, view, request);
        return request.Vitals is null
            ? base.Admit(context, view, request)
            : view.AccessOf(context, context.Connection.Caller, ApiKey.BrokerHeartbeat).Quietly.Admit(group: null);
    }

    protected override void Handle(RequestContext context, BrokerView view, DescribeClusterRequest request)
    {
        if (AuditRequests.IsFor(request))
        {
            AuditRequests.Handle(context, view, request);
            return;
        }
        if (request.Vitals is { } probe)
        {
            context.Respond(AnswerProbe(context, view, probe));
            return;
        }
        if (request.IncludeMetadata && pool is not null)
        {
            MetadataExport.Serve(context, view, pool);
            return;
        }
        sbyte served = context.Listener.Kind == ListenerKind.Controller ? Controllers : Brokers;
        if (request.EndpointType != served)
        {
            context.Respond(RefuseType(served, request.EndpointType, context.ApiVersion));
            return;
        }
        var response = new DescribeClusterResponse
        {
            ClusterId = view.ClusterId, ControllerId = served == Controllers ? leaderId() : view.NodeId, EndpointType = served,
        };
        if (request.IncludeClusterAuthorizedOperations)
            response.ClusterAuthorizedOperations = view.AccessOf(context).OperationsOnCluster();
        if (served == Brokers) AddBrokers(response, view.Image, context.Listener.Name, request.IncludeFencedBrokers);
        else AddControllers(response, view.Image, context.Listener.Name);
        if (request.IncludeFindings) response.Findings = ListFindings(context, view);
        if (response.Findings is not null)
        {
            foreach ((int id, string rack) in vitals.ControllerRacks) response.ControllerRacks.Add(new() { NodeId = id, Rack = rack });
        }
        context.Respond(response);
    }

    protected override DescribeClusterResponse Refuse(DescribeClusterRequest request, ErrorCode error) =>
        new() { ErrorCode = (short)error, ErrorMessage = error.Message() };

    private DescribeClusterResponse AnswerProbe(RequestContext context, BrokerView view, byte[] probe)
    {
        bool isToController = context.Listener.Kind == ListenerKind.Controller;
        bool isOfNodes = isToController || context.Listener.Name == view.Settings.Listeners.InterBrokerName;
        if (!isOfNodes || vitals.Answer(probe, isToController) is not { } answer)
            return new() { ErrorCode = (short)ErrorCode.InvalidRequest };
        context.Quota = null; // A throttled probe would look like a bad link.
        return new DescribeClusterResponse { Probe = answer };
    }

    /// <summary>Findings name paths and addresses, so they need the permission that DescribeLogDirs needs.</summary>
    private static List<DescribeClusterResponseFinding>? ListFindings(RequestContext context, BrokerView view)
    {
        ErrorCode refusal = view.AccessOf(context, context.Connection.Caller, ApiKey.DescribeLogDirs).Quietly.Admit(group: null);
        if (refusal != ErrorCode.None) return null;
        return
        [
            .. view.Standing.Findings.Select(static finding => new DescribeClusterResponseFinding
            {
                Kind = finding.Kind,
                NodeId = finding.NodeId,
                IsProblem = finding.IsProblem,
                Cause = finding.Cause,
                Effect = finding.Effect,
                Remedy = finding.Remedy,
            }),
        ];
    }

    private static DescribeClusterResponse RefuseType(sbyte served, sbyte asked, short version)
    {
        ErrorCode error = version == 0 ? ErrorCode.InvalidRequest
            : asked is Brokers or Controllers ? ErrorCode.MismatchedEndpointType : ErrorCode.UnsupportedEndpointType;
        return new DescribeClusterResponse
        {
            ErrorCode = (short)error,
            ErrorMessage = error != ErrorCode.UnsupportedEndpointType
                ? $"The request was sent to an endpoint of type {NameOf(served)}, but we wanted an endpoint of type {NameOf(asked)}"
                : $"Unsupported endpoint type {asked}",
        };
    }

    private static string NameOf(sbyte endpointType) => endpointType == Brokers ? "BROKER" : "CONTROLLER";

    private static void AddBrokers(DescribeClusterResponse response, MetadataImage image, string listener, bool includeFenced)
    {
        foreach (BrokerImage broker in image.Cluster.Brokers.Values)
        {
            if ((broker.Fenced && !includeFenced) || broker.Endpoint(listener) is not { } endpoint) continue;
            response.Brokers.Add(new DescribeClusterResponseBroker
            {
                BrokerId = broker.Id,
                Host = endpoint.Host,
                Port = endpoint.Port,
                Rack = broker.Rack,
                IsFenced = broker.Fenced,
            });
        }
    }

    private static void AddControllers(DescribeClusterResponse response, MetadataImage image, string listener)
    {
        foreach (ControllerImage controller in image.Cluster.Controllers.Values)
        {
            foreach (EndpointImage endpoint in controller.Endpoints)
            {
                if (endpoint.Name != listener) continue;
                response.Brokers.Add(
                    new DescribeClusterResponseBroker { BrokerId = controller.Id, Host = endpoint.Host, Port = endpoint.Port });
            }
        }
    }
}
