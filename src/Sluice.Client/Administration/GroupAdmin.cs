using Sluice.Protocol.Messages;

namespace Sluice.Administration;

/// <summary>Groups and their members.</summary>
internal sealed class GroupAdmin(AdminCalls calls, AdminRequests requests)
{
    private const short OperationsVersion = 3; // of DescribeGroups

    public Task<IReadOnlyList<GroupListing>> ListGroupsAsync(CancellationToken cancellationToken) => calls.RunAsync(
        async Task<IReadOnlyList<GroupListing>> (token) =>
            [.. (await ListAsync([], token).ConfigureAwait(false)).OrderBy(static group => group.Id, StringComparer.Ordinal)],
        cancellationToken);

    public Task<IReadOnlyList<GroupListing>> FindGroupsAsync(IEnumerable<GroupState> states, CancellationToken cancellationToken)
    {
        string[] names = [.. states.Select(static state => state.ToString())];
        return calls.RunAsync(token => ListAsync(names, token), cancellationToken);
    }

    public async Task<GroupDescription> DescribeGroupAsync(string group, CancellationToken cancellationToken)
    {
        AdminResult<string, GroupDescription> result = await calls.RunForOneAsync(group, DescribeAsync, cancellationToken)
            .ConfigureAwait(false);
        return result.EnsureSuccess();
    }

    public Task<IReadOnlyList<AdminResult<string, GroupDescription>>> DescribeGroupsAsync(
        IEnumerable<string> groups, CancellationToken cancellationToken) => calls.RunForEachAsync(groups, DescribeAsync, cancellationToken);

    public Task DeleteGroupAsync(string group, CancellationToken cancellationToken)
    {
        var missing = new MissingResponses();
        return calls.RunForOneAsync(group, (groups, token) => DeleteAsync(groups, missing, token), cancellationToken);
    }

    public Task<IReadOnlyList<AdminResult<string>>> DeleteGroupsAsync(IEnumerable<string> groups, CancellationToken cancellationToken)
    {
        var missing = new MissingResponses();
        return calls.RunForEachAsync(groups, (open, token) => DeleteAsync(open, missing, token), cancellationToken);
    }

    public Task<IReadOnlyList<AdminResult<string>>> RemoveGroupMembersAsync(
        string group, IEnumerable<GroupMember> members, CancellationToken cancellationToken)
    {
        Dictionary<string, GroupMember> byId = members.DistinctBy(KeyOf).ToDictionary(KeyOf);
        var missing = new MissingResponses();
        return calls.RunForEachAsync<string, AdminResult<string>>(byId.Keys, RemoveAsync, cancellationToken);

        static string KeyOf(GroupMember member) => member is { Id: "", InstanceId: { } instance } ? instance : member.Id;

        async Task<IEnumerable<AdminResult<string>>> RemoveAsync(IReadOnlyList<string> ids, CancellationToken token)
        {
            var request = new LeaveGroupRequest
            {
                GroupId = group,
                Members = [.. from id in ids
                              select new LeaveGroupRequestMember { MemberId = byId[id].Id, GroupInstanceId = byId[id].InstanceId }],
            };
            BrokerNode coordinator = (await requests.FindCoordinatorsAsync([group], token).ConfigureAwait(false)).Single();
            var response = await requests.SendAsync<LeaveGroupResponse>(
                coordinator, ApiKey.LeaveGroup, _ => missing.OnSending(request), token).ConfigureAwait(false);
            missing.OnResponse();
            AdminErrors.OfBroker($"remove members of the group \"{group}\"", response.ErrorCode).ThrowIfAny();

            // The results are in the order of the request. Kafka doesn't repeat the ids of all kinds of members.
            return ids.Zip(response.Members, (id, one) => new AdminResult<string>(id, AdminErrors.OfMember(
                group, id, missing.IgnoreIfRepeated(one.ErrorCode, ErrorCode.UnknownMemberId))));
        }
    }

    private async Task<IReadOnlyList<GroupListing>> ListAsync(string[] states, CancellationToken cancellationToken)
    {
        IEnumerable<BrokerNode> brokers = (await requests.FindBrokersAsync(cancellationToken).ConfigureAwait(false)).Values;
        IEnumerable<GroupListing>[] groups = await Task.WhenAll(brokers.Select(broker => ListAsync(broker, states, cancellationToken)))
            .ConfigureAwait(false);
        // A group that moves to another coordinator just now may be there twice.
        return [.. groups.SelectMany(static one => one).DistinctBy(static group => group.Id)];
    }

    private async Task<IEnumerable<GroupListing>> ListAsync(BrokerNode broker, string[] states, CancellationToken cancellationToken)
    {
        var response = await requests.SendAsync<ListGroupsResponse>(
            broker, ApiKey.ListGroups, new ListGroupsRequest { StatesFilter = [.. states] }, cancellationToken).ConfigureAwait(false);
        AdminErrors.OfBroker($"list the groups of broker {broker.Id}", response.ErrorCode).ThrowIfAny();
        return response.Groups.Select(GroupReader.Read);
    }

    private async Task<IEnumerable<AdminResult<string, GroupDescription>>> DescribeAsync(
        IReadOnlyList<string> groups, CancellationToken cancellationToken)
    {
        Routes<string> coordinators = await requests.FindCoordinatorsAsync(groups, cancellationToken).ConfigureAwait(false);
        return await coordinators.SendAsync(
            (coordinator, some) => AskCoordinatorAsync(coordinator, some, cancellationToken),
            static (group, error) => new AdminResult<string, GroupDescription>(group, null, error),
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Only the coordinator knows which protocol a group has. Each of the requests finds only groups of its own.</summary>
    private async Task<IEnumerable<AdminResult<string, GroupDescription>>> AskCoordinatorAsync(
        BrokerNode coordinator, IReadOnlyList<string> groups, CancellationToken cancellationToken)
    {
        Dictionary<string, AdminResult<string, GroupDescription>> found =
            await DescribeConsumerGroupsAsync(coordinator, groups, cancellationToken).ConfigureAwait(false);
        string[] others = [.. groups.Where(group => !found.ContainsKey(group))];
        if (others.Length > 0) Add(await DescribeClassicGroupsAsync(coordinator, others, cancellationToken).ConfigureAwait(false));
        string[] unknown = [.. others.Where(group => found.GetValueOrDefault(group)?.Error?.Code == ErrorCode.GroupIdNotFound)];
        if (unknown.Length > 0) Add(await DescribeShareGroupsAsync(coordinator, unknown, cancellationToken).ConfigureAwait(false));
        return found.Values;

        void Add(IEnumerable<AdminResult<string, GroupDescription>> results)
        {
            foreach (AdminResult<string, GroupDescription> one in results) found[one.Item] = one;
        }
    }

    /// <summary>Returns the groups with the protocol of KIP-848, and those with an error.</summary>
    private async Task<Dictionary<string, AdminResult<string, GroupDescription>>> DescribeConsumerGroupsAsync(
        BrokerNode coordinator, IReadOnlyList<string> groups, CancellationToken cancellationToken)
    {
        try
        {
            var request = new ConsumerGroupDescribeRequest { GroupIds = [.. groups], IncludeAuthorizedOperations = true };
            var response = await requests.SendAsync<ConsumerGroupDescribeResponse>(
                coordinator, ApiKey.ConsumerGroupDescribe, request, cancellationToken).ConfigureAwait(false);
            return response.Groups
                .Where(static group => (ErrorCode)group.ErrorCode is not (ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion))
                .Select(group => Result(group.GroupId, group.ErrorCode, group.ErrorMessage, () => GroupReader.Read(group, coordinator.Id)))
                .DistinctBy(static result => result.Item).ToDictionary(static result => result.Item, StringComparer.Ordinal);
        }
        catch (KafkaException failure) when (failure.Error.Code == ErrorCode.UnsupportedVersion)
        {
            return [];
        }
    }

    /// <summary>Returns the groups that are share groups, and those with an error.</summary>
    private async Task<IEnumerable<AdminResult<string, GroupDescription>>> DescribeShareGroupsAsync(
        BrokerNode coordinator, IReadOnlyList<string> groups, CancellationToken cancellationToken)
    {
        try
        {
            var request = new ShareGroupDescribeRequest { GroupIds = [.. groups], IncludeAuthorizedOperations = true };
            var response = await requests.SendAsync<ShareGroupDescribeResponse>(
                coordinator, ApiKey.ShareGroupDescribe, request, cancellationToken).ConfigureAwait(false);
            return response.Groups
                .Where(static group => (ErrorCode)group.ErrorCode is not (ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion))
                .Select(group => Result(group.GroupId, group.ErrorCode, group.ErrorMessage, () => GroupReader.Read(group, coordinator.Id)));
        }
        catch (KafkaException failure) when (failure.Error.Code == ErrorCode.UnsupportedVersion)
        {
            return [];
        }
    }

    private async Task<IEnumerable<AdminResult<string, GroupDescription>>> DescribeClassicGroupsAsync(
        BrokerNode coordinator, IReadOnlyList<string> groups, CancellationToken cancellationToken)
    {
        var response = await requests.SendAsync<DescribeGroupsResponse>(
            coordinator,
            ApiKey.DescribeGroups,
            version => new DescribeGroupsRequest { Groups = [.. groups], IncludeAuthorizedOperations = version >= OperationsVersion },
            cancellationToken).ConfigureAwait(false);
        return response.Groups.Select(group =>
        {
            // Brokers before Kafka 4.0 say that a group is dead if they don't know it.
            bool isUnknown = group.ErrorCode == 0 && group.GroupState == nameof(GroupState.Dead);
            short code = isUnknown ? (short)ErrorCode.GroupIdNotFound : group.ErrorCode;
            return Result(group.GroupId, code, group.ErrorMessage, () => GroupReader.Read(group, coordinator.Id));
        });
    }

    private async Task<IEnumerable<AdminResult<string>>> DeleteAsync(
        IReadOnlyList<string> groups, MissingResponses missing, CancellationToken cancellationToken)
    {
        bool isRepeated = missing.Any;
        Routes<string> coordinators = await requests.FindCoordinatorsAsync(groups, cancellationToken).ConfigureAwait(false);
        return await coordinators.SendAsync(
            async (broker, some) =>
            {
                var request = new DeleteGroupsRequest { GroupsNames = [.. some] };
                var response = await requests.SendAsync<DeleteGroupsResponse>(
                    broker, ApiKey.DeleteGroups, _ => missing.OnSending(request), cancellationToken).ConfigureAwait(false);
                missing.OnResponse();
                return response.Results.Select(one => new AdminResult<string>(
                    one.GroupId,
                    one.ErrorCode == (short)ErrorCode.GroupIdNotFound && isRepeated
                        ? null
                        : AdminErrors.OfBroker($"delete the group \"{one.GroupId}\"", one.ErrorCode)));
            },
            static (group, error) => new AdminResult<string>(group, error),
            cancellationToken).ConfigureAwait(false);
    }

    private static AdminResult<string, GroupDescription> Result(string group, short code, string? message, Func<GroupDescription> read)
    {
        Error? error = AdminErrors.OfBroker($"describe the group \"{group}\"", code, message);
        return new AdminResult<string, GroupDescription>(group, error is null ? read() : null, error);
    }
}
