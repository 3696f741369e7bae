using System.Text.Json;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>Debezium's envelope around the rows of a change.</summary>
public sealed class RowChangeSerdeTests
{
    private const string Placeholder = "\"__debezium_unavailable_value\"";

    private static readonly ISerde<Change<Row>> Serde = new SerdeRegistry().Get<Change<Row>>();

    [Theory]
    [InlineData("""{"before":null,"after":{"id":1,"size":2,"text":"a"},"op":"r"}""", ChangeOperation.Read)]
    [InlineData("""{"before":{"id":1,"size":2,"text":"a"},"after":null,"op":"d"}""", ChangeOperation.Delete)]
    [InlineData("""{"before":null,"after":null,"op":"t"}""", ChangeOperation.Truncate)]
    public void A_change_is_written_as_it_was_read(string json, ChangeOperation operation) =>
        Assert.Equal((operation, json), (Serde.FromText(json).Operation, Serde.ToText(Serde.FromText(json))));

    [Fact]
    public void A_row_that_is_null_or_a_tombstone_is_not_deserialized()
    {
        Change<Key> change = new SerdeRegistry().Get<Change<Key>>().FromText("""{"before":null,"after":null,"op":"t"}""");

        Assert.Equal((default, default), (change.Before, change.After));
        Assert.Equal(ChangeOperation.None, Serde.DeserializeNull().Operation);
    }

    [Fact]
    public void What_is_no_change_in_JSON_is_refused_with_the_reason()
    {
        Assert.Matches("registry's schema", Assert.Throws<JsonException>(() => Serde.Deserialize(0, 0, 0, 0, 1)).Message);
        Assert.Throws<ArgumentException>("data", () => Serde.Serialize(default));
    }

    [Fact]
    public void A_placeholder_is_left_out_only_for_the_members_that_cannot_take_it_however_deep_other_columns_are()
    {
        string deep = new string('[', 80) + new string(']', 80);
        SerdeRegistry serdes = new SerdeRegistry().UseJson(new JsonSerializerOptions(JsonSerializerOptions.Web) { MaxDepth = 100 });

        Change<Row> change = serdes.Get<Change<Row>>()
            .FromText($$"""{"after":{"id":1,"size":{{Placeholder}},"text":{{Placeholder}},"more":{{deep}}},"op":"u"}""");

        Assert.Equal(new Row { Id = 1, Size = 0, Text = Placeholder.Trim('"') }, change.After);
        Assert.Equal(["size", "text"], change.UnavailableColumns);
    }

    [Fact]
    public void A_column_that_the_class_lacks_fails_a_whole_row_without_a_member_but_not_the_key_of_a_deleted_row()
    {
        Assert.Equal(1, Serde.FromText("""{"before":{"id":1,"tenant":2},"op":"d"}""").Before?.Id);
        Assert.Throws<JsonException>(() => new SerdeRegistry().Get<Change<Key>>().FromText("""{"after":{"number":1},"op":"c"}"""));
    }

    [Fact]
    public void A_deleted_row_whose_key_has_another_name_is_not_read_as_the_key_zero() =>
        Assert.Throws<JsonException>(() => Serde.FromText("""{"before":{"order_no":1},"op":"d"}"""));

    [Fact]
    public void A_row_whose_text_only_contains_the_placeholder_needs_all_its_required_members() => Assert.Throws<JsonException>(
        () => Serde.FromText("""{"after":{"id":1,"text":"see __debezium_unavailable_value"},"op":"u"}"""));

    internal sealed record Row
    {
        public required int Id { get; init; }

        public required int Size { get; init; }

        public required string Text { get; init; }
    }

    internal readonly record struct Key(int Id);
}
