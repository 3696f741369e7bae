using static Sluice.OperationsTests.References.Markdown;

namespace Sluice.OperationsTests.References;

/// <summary>Writes <c>docs/reference/errors.md</c>.</summary>
internal static class ErrorsPage
{
    public static Markdown Write()
    {
        var page = new Markdown("Error codes", "ErrorCodeTable and RetriableErrors");
        page.Add("""
            This page lists the error codes of Kafka's protocol, which appear in any Kafka client, in logs and in metrics.
            Sluice's .NET client also has error ids of its own, such as SLU1001. If an error message begins with such an id, look the id up
            in [the list of client errors](../errors.md), which says what to do.

            An error is *retriable* if the same request may succeed later, perhaps on another broker.
            The table marks codes 84, 106, 122, 123 and 133 as not retriable, but Kafka's Java client treats them as retriable.
            The "Message" column has each code's default text, which clients show if the broker's response contains no error message.
            """);
        page.AddTable(
            ["Code", "Kafka's name", "`ErrorCode` in .NET", "Retriable", "Message"],
            from code in Enum.GetValues<ErrorCode>()
            where code != ErrorCode.None
            orderby code
            select new[] { $"{code:D}", Code(code.KafkaName()), Code($"{code}"), code.IsRetriable() ? "yes" : "no", code.Message() });
        return page;
    }
}
