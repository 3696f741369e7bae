using static Sluice.OperationsTests.References.Markdown;

namespace Sluice.OperationsTests.References;

/// <summary>Writes <c>docs/reference/errors.md</c>.</summary>
internal static class ErrorsPage
{
    public static Markdown Write()
    {
        var page = new Markdown("Error codes", "ErrorCodeTable and RetriableErrors");
        page.Add("""
            These are the codes of Kafka's protocol, as you meet them in any client, in logs and in metrics. If a message begins with an id
            such as SLU1001, [the errors of the client](../errors.md) say what to do.

            After a *retriable* error, the same request may succeed later, perhaps at another broker. The message is the one that clients
            show if the broker sends none. Kafka's Java client also counts the codes 84, 106, 122, 123 and 133 as retriable.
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
