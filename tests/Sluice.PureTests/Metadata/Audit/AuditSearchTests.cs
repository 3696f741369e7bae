using Sluice.Metadata.Audit;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.Audit;

public sealed class AuditSearchTests
{
    [Theory]
    [InlineData(AuditActions.TopicDelete, "id", "ORDER", true)]
    [InlineData(AuditActions.TopicDelete, "id", "ann", true)]
    [InlineData(AuditActions.TopicDelete, "id", "delete", true)]
    [InlineData(AuditActions.TopicDelete, "retention.ms", "retention", false)]
    [InlineData(AuditActions.TopicConfig, "retention.ms", "retention", true)]
    [InlineData(AuditActions.TopicConfig, "retention.ms", "bob", false)]
    [InlineData(AuditActions.AclCreate, "User:eve", "eve", true)]
    [InlineData(AuditActions.TokenCreate, "owner", "bob", true)]
    [InlineData(AuditActions.TokenCreate, "renewers", "bob", false)]
    public void A_text_is_found_in_the_resource_the_user_the_action_and_the_subjects(string action, string name, string text, bool isFound)
    {
        StoredAuditEntry entry = Entry(action, name);

        Assert.Equal(isFound ? 1 : 0, AuditSearch.Find([entry], new() { Text = text, Limit = 9, BeforeTimeMs = 9 }).Entries.Count);
    }

    [Fact]
    public void An_entry_counts_the_memory_of_its_searchable_texts()
    {
        StoredAuditEntry entry = Entry(AuditActions.AclCreate, "User:eve");

        Assert.Equal(250 + entry.Data.Length + (2 * ("User:ann" + "acl.create" + "orders" + "User:eve").Length), entry.HeldBytes);
    }

    [Fact]
    public void The_letters_of_a_replay_are_read_back_from_its_commit() =>
        Assert.Equal(("0-4, 7", null), (ReplayMark.Read(ReplayMark.Add("replay", "0-4, 7") + " more"), ReplayMark.Read("replay")));

    private static StoredAuditEntry Entry(string action, string name) => StoredAuditEntry.Encode(new AuditRecord
    {
        User = "User:ann", Action = action, Resource = "orders", Changes = [new() { Name = name, After = "User:bob" }],
    });
}
