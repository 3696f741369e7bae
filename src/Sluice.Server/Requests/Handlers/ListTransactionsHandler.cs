using Sluice.Base;
using Sluice.Base.Patterns;
using Sluice.Coordination.Transactions;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Authorization;
using Sluice.Server.Network;
using Sluice.Server.Transactions;

namespace Sluice.Server.Requests.Handlers;

/// <summary>66 ListTransactions (KIP-664, KIP-994, KIP-1152): lists the transactional ids whose coordinator is this node.</summary>
internal sealed class ListTransactionsHandler(TransactionCoordinator coordinator) : RequestHandler<ListTransactionsRequest>
{
    private const int BytesOfId = 64;
    private const int MaxPatternLength = 4_000;

    /// <summary>With this many, the longest id can take some tenths of a second.</summary>
    private const int MaxPatternSteps = 1_000;

    /// <summary>How long the ids may be compared with a pattern, including the wait for the lane that does it.</summary>
    private const int MatchMs = 5_000;

    public override ApiKey Key => ApiKey.ListTransactions;

    protected override void Handle(RequestContext context, BrokerView view, ListTransactionsRequest request)
    {
        Pattern? pattern = null;
        if (request.TransactionalIdPattern is { Length: > 0 } text
            && (text.Length > MaxPatternLength || !Pattern.TryParse(text, MaxPatternSteps, out pattern, out _)))
        {
            context.Respond(Refuse(request, ErrorCode.InvalidRegularExpression));
            return;
        }
        Access access = view.AccessOf(context).Quietly;
        var states = new HashSet<string>(request.StateFilters, StringComparer.Ordinal);
        var producers = new HashSet<long>(request.ProducerIdFilters, SeededNumbers.Comparer);
        long beforeMs = request.DurationFilter < 0 ? long.MaxValue : context.Loop.Lane.NowMs - request.DurationFilter;
        coordinator.SubmitAll<int, ListTransactionsResponse>(
            context, [.. coordinator.HostedPartitions(view)], static partition => partition,
            (_, onListed) => new(
                context,
                (shard, to, decision) => decision.Respond(to, new() { TransactionStates = shard.List(states, producers, beforeMs) }),

                // The partition has a new leader, which will list its ids.
                error => Refuse(request, error == ErrorCode.NotCoordinator ? ErrorCode.None : error), onListed)
            {
                BytesOf = static part => (long)part.TransactionStates.Count * BytesOfId,
            },
            parts =>
            {
                Instant end = coordinator.Services.Clock().PlusMs(MatchMs);
                if (Array.Find(parts, static part => part.ErrorCode != 0) is { } failed) context.Respond(failed);
                else if (!coordinator.Lanes.Background.TryPost(_ => context.CloseIfFails(all => context.Respond(Filter(all, end)), parts)))
                    context.Respond(Refuse(request, ErrorCode.CoordinatorNotAvailable));
            });

        ListTransactionsResponse Filter(ListTransactionsResponse[] parts, Instant end)
        {
            var response = new ListTransactionsResponse { UnknownStateFilters = [.. states.Except(Enum.GetNames<TransactionStatus>())] };
            foreach (ListTransactionsResponseTransactionState one in parts.SelectMany(static part => part.TransactionStates))
            {
                if (!access.AllowsTransaction(one.TransactionalId)) continue;
                if (pattern is not null && coordinator.Services.Clock() > end) return Refuse(request, ErrorCode.RequestTimedOut);
                if (pattern?.IsMatch(one.TransactionalId) != false) response.TransactionStates.Add(one);
            }
            return response;
        }
    }

    protected override ListTransactionsResponse Refuse(ListTransactionsRequest request, ErrorCode error) =>
        new() { ErrorCode = (short)error };
}
