using Sluice.Base;

namespace Sluice.Storage.Remote;

/// <summary>What a broker has seen of one of the <see cref="Strangers"/>.</summary>
/// <param name="Mark">Its mark.</param>
/// <param name="WasFirst">True if that was there when this broker wrote its own.</param>
internal sealed record Stranger(PresenceMark Mark, bool WasFirst)
{
    /// <summary>The last content that could be read.</summary>
    public PresenceContent? Content { get; init; }

    /// <summary>How often the content has changed.</summary>
    public int Answers { get; init; }

    /// <summary>Since then, by this node's monotonic clock, the store has worked and the content has stayed the same.</summary>
    public Instant? QuietSince { get; init; }

    /// <summary>True if it has not answered in time, so that its process counts as ended.</summary>
    public bool IsGone { get; init; }

    /// <summary>True if operators should hear of it. One change may be a late write of a process that has ended.</summary>
    public bool IsAlive => !IsGone && Answers >= 2;

    /// <summary>Until it has answered, its list of topics may be old.</summary>
    public bool MayHave(Uuid topicId) => !IsGone && (Answers == 0 || Content!.Topics.Contains(topicId));

    /// <summary>Takes what a look between two instants has read.</summary>
    public Stranger After(PresenceContent? content, Instant began, Instant ended)
    {
        if (content is not null && content.Count != Content?.Count)
            return this with { Content = content, Answers = Content is null ? 0 : Answers + 1, QuietSince = ended, IsGone = false };
        if (QuietSince is not { } since) return this with { QuietSince = ended };
        return this with { IsGone = IsGone || began.MsSince(since) >= Mark.PatienceMs };
    }
}
