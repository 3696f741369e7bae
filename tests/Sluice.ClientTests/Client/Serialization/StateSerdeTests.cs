using System.Buffers;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Json.Serialization;
using Sluice.Serialization;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>The JSON in which Streams keeps its state, which must come back whole or be refused.</summary>
public sealed class StateSerdeTests
{
    private static readonly Comparer<long> Descending = Comparer<long>.Create(static (one, other) => other.CompareTo(one));

    [Fact]
    public void State_that_would_not_come_back_is_found_without_a_record()
    {
        Assert.Matches("loses its comparer", FindProblem(new List<SortedSet<long>> { new(Descending) }));
        Assert.Matches("BigInteger would lose", FindProblem(new List<BigInteger>()));
        Assert.Matches("IComparable can't be created", FindProblem((1, (IComparable)1)));
        Assert.Matches("IComparable can't be created", FindProblem(new Box<IComparable>(1)));
        Assert.Matches("field _seen", FindProblem(new Hiding<HashSet<long>>()));
        Assert.Matches("field _total", FindProblem(new Counting()));
        Assert.Matches("would lose \"unmarked\"", FindProblem(new Contract()));
    }

    [Fact]
    public void What_stays_null_never_changes_or_is_declared_is_no_problem()
    {
        Assert.Null(FindProblem(new Box<IComparable>(null)));
        Assert.Null(FindProblem((1, (IComparable?)null)));
        Assert.Null(FindProblem(new Hiding<long>()));
        Assert.Null(FindProblem(new Hiding<string>()));
        Assert.Null(FindProblem(new Hiding<Action>()));
        Assert.Null(FindProblem(new Hiding<IServiceProvider>()));
        Assert.Null(FindProblem(new Declaring()));
    }

    [Fact]
    public void A_part_that_values_are_sure_to_have_must_be_readable()
    {
        Assert.Matches("IComparable can't be created", Create<Initialized>().FindProblem());
        Assert.Matches("IComparable can't be created", FindProblem(new Box<Box<IComparable>>(new(1))));
        Assert.Matches("BigInteger would lose", Create<Box<BigInteger>>().FindProblem());
        Assert.Matches("can't be created", Create<ArraySegment<long>>().FindProblem());
        Assert.Null(FindProblem(new Box<List<IComparable>>([])));
        Assert.Null(Create<ReadOnlyCollection<long>>().FindProblem());
        Assert.Null(FindProblem(new Bag()));
    }

    [Fact]
    public void A_part_that_would_be_read_without_its_data_is_found_even_if_the_seed_lacks_it()
    {
        Assert.Matches("field _total", FindProblem(new Box<Counting>(null)));
        Assert.Matches("field _total", FindProblem(new Owning()));
        Assert.Matches("field _total", FindProblem(new Listing()));
        Assert.Matches("would be empty", FindProblem(new Box<PriorityQueue<long, long>>(null)));
    }

    [Fact]
    public void A_private_field_is_no_problem_if_it_never_changes_or_a_member_may_restore_it()
    {
        Assert.Null(FindProblem(new Viewing()));
        Assert.Null(FindProblem(new Parsing()));
    }

    [Fact]
    public void An_optional_part_that_cannot_be_read_is_refused_once_it_occurs()
    {
        StateSerde<Optional> serde = Create<Optional>();

        Assert.Equal("""{"k":null}""", serde.ToText(new(null)));
        Assert.Matches("SLU2040.*can't be created", Assert.Throws<InvalidOperationException>(() => serde.Serialize(new(1))).Message);
        Assert.Equal("SLU2043", Assert.Throws<KafkaException>(() => serde.FromText("""{"k":1}""")).Error.Id);
    }

    [Fact]
    public void A_part_that_is_only_computed_need_not_be_readable()
    {
        Assert.Null(FindProblem(new Computing()));
        Assert.Equal("""{"id":0,"key":0,"view":{"count":0}}""", Create<Computing>().ToText(new()));
    }

    [Fact]
    public void Plain_JSON_is_known_to_fail_only_if_a_part_that_all_values_have_cannot_be_written()
    {
        Assert.Matches("BigInteger would lose", Create<List<BigInteger>>().FindPlainProblem());
        Assert.Null(Create<Box<List<BigInteger>>>().FindPlainProblem());
        Assert.Null(Create<Initialized>().FindPlainProblem());
    }

    [Fact]
    public void A_collection_gets_the_comparer_of_its_seed_or_of_its_initializer()
    {
        StateSerde<SortedSet<long>> seeded = Create<SortedSet<long>>().WithSeed(new(Descending));
        StateSerde<Board> initialized = Create<Board>();

        Assert.Equal("[9,1]", seeded.ToText(seeded.FromText("[1,9]")));
        Assert.Equal("""{"best":[9,1]}""", initialized.ToText(initialized.FromText("""{"best":[1,9]}""")));
    }

    [Fact]
    public void A_comparer_that_only_a_value_has_is_looked_for_in_ever_fewer_values()
    {
        bool[] areRefused = [.. Enumerable.Range(0, 5).Select(static earlier =>
        {
            StateSerde<SortedSet<long>> serde = Create<SortedSet<long>>();
            for (int i = 0; i < earlier; i++) serde.Serialize([]);
            return Record.Exception(() => serde.Serialize(new SortedSet<long>(Descending))) is not null;
        })];

        Assert.Equal([true, true, false, true, false], areRefused);
    }

    [Fact]
    public void A_part_is_stored_with_the_serde_that_a_step_has_named_for_it()
    {
        var parts = new SerdeRegistry();
        parts.Add(new DigitsSerde());
        ISerde<List<BigInteger>> serde = new SerdeRegistry().GetForState<List<BigInteger>>(parts);

        Assert.Equal([5, 900], serde.Deserialize(serde.Serialize([5, 900])));
    }

    private static StateSerde<T> Create<T>() => (StateSerde<T>)new SerdeRegistry().GetForState<T>(parts: new());

    private static string? FindProblem<T>(T seed) => Create<T>().WithSeed(seed).FindProblem();

    private sealed record Box<T>(T? Content);

    private sealed class Hiding<T>
    {
        private readonly T? _seen = Array.Empty<T>().FirstOrDefault();

        public int Count { get; set; }

        public T? Peek() => _seen;
    }

    private sealed class Counting
    {
        private long _total;
        private int _count;

        public int Count { get => _count; set => _count = Math.Max(value, 0); }

        [JsonIgnore]
        public int Local { get; set; }

        public long Add() => ++_total;
    }

    private sealed class Declaring
    {
        [JsonInclude]
        private long _total;

        [JsonIgnore]
        private long _last;

        public int Count { get; set; }

        public long Total => _total + 1;

        public long Add() => ++_total + ++_last;
    }

    private sealed class Initialized
    {
        public IComparable Key { get; set; } = 1;
    }

    private sealed record Optional([property: Newtonsoft.Json.JsonProperty("k")] IComparable? Key);

    private sealed class Bag : List<long>;

    private sealed class Owning
    {
        public Counting Part { get; } = new();
    }

    [JsonDerivedType(typeof(Listed), "listed")]
    private record Listing;

    private sealed record Listed(Counting Part) : Listing;

    private sealed class Computing
    {
        public int Id { get; }

        public IComparable Key => Id;

        public Counting View => new() { Count = Id };
    }

    private sealed class Viewing
    {
        private readonly List<long> _lines = [];
        private readonly long _limit = 5;

        public IReadOnlyList<long> Lines => _lines;

        public bool IsFull() => _lines.Count >= _limit;
    }

    private sealed class Parsing
    {
        private long _total;

        public string Text { get => $"{_total}"; set => _total = long.Parse(value, provider: null); }
    }

    [DataContract]
    private sealed class Contract
    {
        [DataMember]
        public int Marked { get; set; }

        public int Unmarked { get; set; }
    }

    private sealed class Board
    {
        public SortedSet<long> Best { get; set; } = new(Descending);
    }

    private sealed class DigitsSerde : ISerde<BigInteger>
    {
        public void Serialize(BigInteger data, IBufferWriter<byte> writer, SerializationContext context) =>
            writer.Write(Encoding.UTF8.GetBytes($"#{data}"));

        public BigInteger Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) =>
            long.Parse(data[1..], provider: null);
    }
}
