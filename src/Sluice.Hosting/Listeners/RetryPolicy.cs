namespace Sluice.Hosting.Listeners;

/// <summary>Decides what becomes of a job that has failed. It has no I/O and no clock.</summary>
internal static class RetryPolicy
{
    /// <summary>Prepares the job for its next step, and returns that. A record for another topic keeps its failure.</summary>
    public static FailureStep Apply(RetryOptions options, Job job, bool mayRetry, TimeSpan now)
    {
        FailureStep step = Choose(options, job, mayRetry);
        if (step != FailureStep.RetryInPlace) job.Narrow();
        switch (step)
        {
            case FailureStep.RetryTopic or FailureStep.DeadLetter:
                return step;
            case FailureStep.Skip or FailureStep.Release:
                job.GiveUp(step == FailureStep.Skip ? AcknowledgeType.Reject : AcknowledgeType.Release);
                return step;
            case FailureStep.RetryInPlace:
                if (job.Waits == 0) job.WaitsSince = now;
                job.DueAt = now + RetryRules.WaitInPlace(options, job.Waits++);
                if (job.DueAt - job.WaitsSince > Setbacks.Patience) job.BlockedBy = job.Failure;
                break;
            case FailureStep.Block:
                Block(options, job, job.Failure!, now);
                break;
            case FailureStep.StopHost:
                (job.BlockedBy, job.DueAt) = (job.Failure, TimeSpan.MaxValue);
                break;
        }
        job.Failure = job.Run.Poison; // the handler never gets a record that could not be deserialized
        return step;
    }

    public static void Block(RetryOptions options, Job job, Exception cause, TimeSpan now)
    {
        job.BlockedBy = cause;
        job.DueAt = now + RetryRules.WaitBlocked(options, job.Waits++);
    }

    private static FailureStep Choose(RetryOptions options, Job job, bool mayRetry)
    {
        TopicRoute route = job.Partition.Route;
        if (mayRetry && !route.IsRetry && job.Failures < options.InPlaceAttempts) return FailureStep.RetryInPlace;
        if (job.Size > 1) return FailureStep.Split;
        if (mayRetry && route.Next is not null) return FailureStep.RetryTopic;
        return RetryRules.WhenExhausted(options);
    }
}
