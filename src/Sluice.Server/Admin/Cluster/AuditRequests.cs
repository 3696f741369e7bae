using Sluice.Metadata.Audit;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Network;
using Sluice.Server.Replicas;

namespace Sluice.Server.Admin.Cluster;

/// <summary>Serves the tagged fields of DescribeCluster with which nodes exchange the audit log, and clients read it.</summary>
internal static class AuditRequests
{
    public static bool IsFor(DescribeClusterRequest request) => request.AuditPage is not null || request.AuditQuery.Limit > 0;

    /// <summary>
    /// Only those who could send the heartbeat of a broker may add entries. Entries show ACLs, quotas and settings, so a reader needs
    /// both Describe and DescribeConfigs on the cluster.
    /// </summary>
    public static ErrorCode Admit(RequestContext context, BrokerView view, DescribeClusterRequest request)
    {
        if (request.AuditPage is not null)
            return context.Listener.Kind == ListenerKind.Controller ? AdmitAs(ApiKey.BrokerHeartbeat, true) : ErrorCode.InvalidRequest;
        ErrorCode refusal = AdmitAs(ApiKey.DescribeAcls, isQuiet: false);
        return refusal != ErrorCode.None ? refusal : AdmitAs(ApiKey.DescribeClientQuotas, isQuiet: false);

        ErrorCode AdmitAs(ApiKey api, bool isQuiet)
        {
            var access = view.AccessOf(context, context.Connection.Caller, api);
            return (isQuiet ? access.Quietly : access).Admit(group: null);
        }
    }

    public static void Handle(RequestContext context, BrokerView view, DescribeClusterRequest request)
    {
        if (view.Audit is not { Exchange: { } exchange } trail)
        {
            context.Respond(new DescribeClusterResponse());
        }
        else if (request.AuditPage is null)
        {
            // The search runs on the loop, so that readers can't delay the quorum.
            exchange.CatchUp(problem => context.Loop.Lane.Post(_ => context.CloseIfFails(Search, problem)));

            void Search(string? problem)
            {
                AuditPage found = trail.Find(request.AuditQuery);
                if (problem is not null) found.Problems.Add(problem);
                Respond(found);
            }
        }
        else if (AuditCodec.Decode<AuditPage>(request.AuditPage) is { } received)
        {
            Respond(trail.Answer(received));
        }
        else
        {
            context.Respond(new DescribeClusterResponse { ErrorCode = (short)ErrorCode.InvalidRequest });
        }

        void Respond(AuditPage page) => context.Respond(new DescribeClusterResponse { AuditPage = AuditCodec.Encode(page) });
    }
}
