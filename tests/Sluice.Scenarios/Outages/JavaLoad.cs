namespace Sluice.Scenarios.Outages;

/// <summary>Apache Kafka's clients for Java.</summary>
internal sealed class JavaLoad : LibraryLoad
{
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly JavaClients _java;

    public JavaLoad(int number, Workload workload, JavaClients java)
        : base("Java", number, isForeign: true, workload)
    {
        _java = java;
        java.OnLine = Take;
        java.Tell($"start {workload.Topic} {workload.TransactionTopic} {workload.Partitions} {Id} {Transactions.First} {Workload.PauseMs}");
    }

    public override ValueTask SendAsync()
    {
        long record = Producer.Next();
        _java.Tell($"send {Producer.PartitionOf(record)} {record}");
        return default;
    }

    public override async ValueTask DisposeAsync()
    {
        _java.Tell("stop");
        await _stopped.Task.WaitAsync(SluiceProgram.Patience);
    }

    private static long Parse(string number) => long.Parse(number, provider: null);

    private void Take(string line)
    {
        string[] words = line.Split(' ', 3);
        if (words is ["acknowledged", var record, var offset]) Producer.Acknowledge(Parse(record), Parse(offset));
        else if (words is ["failed", var failed, var reason]) Producer.Fail(Parse(failed), reason);
        else if (words is ["read", var partition, var position]) Consumer.Read((int)Parse(partition), Parse(position));
        else if (words is ["committed", var transaction]) Transactions.Commit(Parse(transaction));
        else if (words is ["ended", var role, var cause]) (role == "consumer" ? Consumer.Waits : Transactions.Waits).Fail(cause);
        else if (words is ["stopped"]) _stopped.TrySetResult();
        else Console.WriteLine($"    Java: {line}");
    }
}
