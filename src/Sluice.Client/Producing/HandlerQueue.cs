using System.Collections.Concurrent;

namespace Sluice.Producing;

/// <summary>
/// Calls the application's delivery handlers, one at a time and in the order of the outcomes. They run in a work item of the thread
/// pool that holds no lock, because a handler can block.
/// </summary>
internal sealed class HandlerQueue : IThreadPoolWorkItem
{
    private readonly ConcurrentQueue<Action> _calls = new();
    private int _count; // of the calls that haven't ended

    /// <param name="call">Calls handlers. It must not throw.</param>
    public void Add(Action call)
    {
        _calls.Enqueue(call);
        if (Interlocked.Increment(ref _count) == 1) ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    /// <summary>Waits for everything that was added before.</summary>
    public Task WaitAsync()
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Add(done.SetResult);
        return done.Task;
    }

    void IThreadPoolWorkItem.Execute()
    {
        do
        {
            if (_calls.TryDequeue(out Action? call)) call();
        }
        while (Interlocked.Decrement(ref _count) > 0);
    }
}
