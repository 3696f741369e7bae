using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>A struct without setters is written only if a reader would get all its fields back.</summary>
public sealed class JsonStructsTests
{
    private readonly SerdeRegistry _serdes = new();

    [Fact]
    public void A_struct_that_is_computed_from_other_members_is_written_although_it_would_be_lost_by_itself()
    {
        Assert.Equal("""{"number":3,"even":{"value":2}}""", _serdes.Get<Rounded>().ToText(new(3)));
        AssertRefused(new Even(3), "raw");
    }

    [Fact]
    public void A_field_beside_automatic_properties_is_not_lost() => AssertRefused(new Stamp(1_000_001), "ticks");

    [Fact]
    public void Neither_the_default_nor_a_value_of_a_struct_with_two_fields_vouches_for_the_next_value()
    {
        Assert.Equal("""{"value":0}""", _serdes.Get<Even>().ToText(default));
        AssertRefused(new Even(3), "raw");
        Assert.Equal("""{"sum":5}""", _serdes.Get<Pair>().ToText(new(5, 0)));
        AssertRefused(new Pair(2, 3), "one");
    }

    [Fact]
    public void A_struct_with_one_field_is_checked_only_until_a_value_has_come_back_whole()
    {
        ISerde<Counted> serde = _serdes.Get<Counted>();
        serde.Serialize(new Counted(1));
        Counted.Reads = 0;

        Assert.Equal(("""{"value":2}""", 1), (serde.ToText(new(2)), Counted.Reads));
    }

    [Fact]
    public void The_caches_of_a_struct_are_no_data()
    {
        var code = new Caching(7);
        Assert.Equal("7 49", code.Describe());

        Assert.Equal("""{"value":7}""", _serdes.Get<Caching>().ToText(code));
    }

    private void AssertRefused<T>(T value, string field) => Assert.Matches(
        $"^SLU2040.*its field <{field}>", Assert.Throws<InvalidOperationException>(() => _serdes.Get<T>().Serialize(value)).Message);

    internal readonly struct Even(int raw)
    {
        public int Value => raw & ~1;
    }

    internal sealed record Rounded(int Number)
    {
        public Even Even => new(Number);
    }

    internal readonly struct Stamp(long ticks)
    {
        public int Day { get; } = 1;

        public long ToTicks() => ticks;
    }

    internal readonly struct Pair(int one, int other)
    {
        public int Sum => one + other;
    }

    internal readonly struct Counted(int raw)
    {
        public static int Reads { get; set; }

        public int Value => ++Reads > 0 ? raw : 0;
    }

    internal struct Caching(int raw)
    {
        private string? _text;
        private long? _square;

        public readonly int Value => raw;

        public string Describe() => $"{_text ??= $"{raw}"} {_square ??= raw * raw}";
    }
}
