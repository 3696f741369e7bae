using System.Buffers;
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
    public void A_collection_gets_the_comparer_of_its_seed_or_of_its_initializer()
    {
        Assert.Equal([9, 1], Create<SortedSet<long>>().WithSeed(new(Descending)).Deserialize([.. "[1,9]"u8]));
        Assert.Equal([9, 1], Create<Board>().Deserialize([.. """{"best":[1,9]}"""u8]).Best);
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

        public int Count { get; set; }

        public long Add() => ++_total;
    }

    private sealed class Declaring
    {
        [JsonInclude]
        private long _total;

        [JsonIgnore]
        private long _last;

        public int Count { get; set; }

        public long Add() => ++_total + ++_last;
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
