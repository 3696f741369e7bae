using System.Text;
using Sluice.Fuzz.Engine;
using Sluice.Security.Sasl;

namespace Sluice.Fuzz.Security;

/// <summary>JAAS entries and files. What was read can be written and read again, and no message contains a part of the text.</summary>
internal sealed class JaasTarget(string name) : TextTarget(name,
    "¦Server {¦A{};B{", "a.Module¦'M'¦/*c*/M", " required¦\nOptional¦ secret", " user_a¦ \"a b\"¦ // c\n k", "=¦ = ¦==",
    """ "secret"¦secret¦'"'¦"\\\"\n\101\777"¦""¦"secret\""", "¦ k=v¦ user_a=ü", ";¦;};¦; N required;};")
{
    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        string text = Encoding.UTF8.GetString(input);
        string? problem;
        meter.Begin();
        JaasEntry? entry = text.Contains('{')
            ? JaasEntry.TryParseFile(text, out problem)?.Values.SelectMany(entries => entries).LastOrDefault()
            : JaasEntry.TryParse(text, out problem);
        meter.End();
        if (problem is not null)
        {
            if (problem.Contains("secret", StringComparison.Ordinal)) throw new FuzzFinding("a message repeats the text");
            meter.NoteText(problem);
        }

        if (entry is null) return;
        JaasEntry again = JaasEntry.Parse(JaasEntry.Format("Module", entry.Options.Select(option => (option.Key, option.Value))));
        if (!again.Options.SequenceEqual(entry.Options)) throw new FuzzFinding("it has changed");
        meter.NoteSize(entry.Options.Count);
        meter.Accept();
    }
}
