using Sluice.Protocol.Validation;

namespace Sluice.Tests.Server.Stepped;

/// <summary>A schema registry that answers when the test says so.</summary>
internal sealed class FakeRegistry : ISchemaLookup
{
    private readonly Queue<Action> _answers = new();

    public HashSet<(string Subject, SchemaId Id)> Versions { get; } = [];

    public List<SchemaQuestion> Asked { get; } = [];

    public bool IsSilent { get; set; }

    public string? Problem { get; set; }

    public void Ask(SchemaQuestion question, Action<SchemaAnswer> onAnswer)
    {
        Asked.Add(question);
        string subject = question.SubjectsFor(["shop.Order"])[0];
        _answers.Enqueue(() => onAnswer(new SchemaAnswer(Versions.Contains((subject, question.Id)), subject, Problem)));
        if (!IsSilent) AnswerAll();
    }

    public void AnswerAll()
    {
        while (_answers.TryDequeue(out Action? answer)) answer();
    }
}
