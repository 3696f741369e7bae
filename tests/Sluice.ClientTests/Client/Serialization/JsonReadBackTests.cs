using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>Events as applications write them are read back, and what is computed stays so.</summary>
public sealed partial class JsonReadBackTests
{
    public static TheoryData<bool> WithAndWithoutContext => [false, true];

    [Theory]
    [MemberData(nameof(WithAndWithoutContext))]
    public void Members_without_setters_are_read_back(bool withContext)
    {
        var placed = new Placed(1, new Money(9.5m, "EUR")) { Lines = { "a", "b" } };
        Placed read = RoundTrip(placed, withContext);
        Assert.Equal((placed.EventId, 9.5m, "EUR"), (read.EventId, read.Price.Amount, read.Price.Currency));
        Assert.Equal(["a", "b"], read.Lines);
    }

    [Theory]
    [MemberData(nameof(WithAndWithoutContext))]
    public void Views_of_private_collections_are_read_into_them(bool withContext)
    {
        var cart = new Cart();
        cart.Add(1);
        cart.Add(2);
        Cart read = RoundTrip(cart, withContext);
        read.Add(3);
        cart.Add(3);
        Assert.Equal(JsonSerializer.Serialize(cart), JsonSerializer.Serialize(read));
    }

    [Fact]
    public void A_collection_keeps_its_comparer_and_a_shared_default_stays_empty()
    {
        Tagged read = Read<Tagged>("""{"tags":{"a":1},"notes":["n"],"names":null}""");
        Assert.Equal((1, "n"), (read.Tags["A"], Assert.Single(read.Notes)));
        Assert.Empty(new Tagged().Notes);
        Assert.Empty(read.Names);
    }

    [Fact]
    public void Computed_members_are_not_read_whatever_the_record_says()
    {
        Computed read = Read<Computed>("""{"price":2,"total":"other","kind":"other","isFresh":7,"hasSecret":true,"label":"2"}""");
        Assert.Equal((4, "computed", false, "2"), (read.Total, read.Kind, read.HasSecret, read.Label));
    }

    [Fact]
    public void A_constant_that_cannot_be_created_stays_what_it_is() => Assert.Same(Unit.Piece, RoundTrip(new Counted(), false).Unit);

    [Fact]
    public void A_struct_that_would_be_lost_is_refused_by_the_sender_and_is_not_the_fault_of_a_record()
    {
        Assert.Equal(0, RoundTrip(new Cents(0), false).Euros);
        Assert.Throws<InvalidOperationException>(static () => new SerdeRegistry().Get<List<Cents>>().Serialize([new(250)]));
        var refusal = Assert.Throws<KafkaException>(static () => Read<List<Cents>>("""[{"euros":2.5}]"""));
        Assert.Contains("Euros", refusal.Message, StringComparison.Ordinal);
        Assert.True(refusal.IsRetriable);
    }

    [Fact]
    public void A_class_that_writes_all_its_fields_needs_no_constructor() => Assert.Equal(2, RoundTrip(new Seeded(1), false).Next);

    [Fact]
    public void Options_that_ignore_read_only_properties_still_write_collections_and_so_read_them() => Assert.Equal(
        ["a"],
        new SerdeRegistry().UseJson(new JsonSerializerOptions { IgnoreReadOnlyProperties = true }).Get<Tagged>()
            .Deserialize("""{"Names":["a"]}"""u8.ToArray()).Names);

    private static T Read<T>(string json) => new SerdeRegistry().Get<T>().Deserialize(Encoding.UTF8.GetBytes(json));

    private static T RoundTrip<T>(T value, bool withContext)
    {
        ISerde<T> serde = (withContext ? new SerdeRegistry().UseJson(Events.Default) : new()).Get<T>();
        return serde.Deserialize(serde.Serialize(value));
    }

    internal readonly struct Money(decimal amount, string currency)
    {
        public decimal Amount { get; } = amount;

        public string Currency => currency;
    }

    internal abstract record DomainEvent
    {
        public Guid EventId { get; } = Guid.NewGuid();
    }

    internal sealed record Placed(int Order, Money Price) : DomainEvent
    {
        public List<string> Lines { get; } = [];
    }

    internal sealed class Cart
    {
        private readonly List<int> _items = [];
        private readonly HashSet<int> _seen = [];
        private readonly Dictionary<int, int> _counts = [];
        private readonly Queue<int> _waiting = [];
        private readonly Stack<int> _undo = [];
        private int[] _array = [];
        private ImmutableList<int> _history = [];
        private List<int>? _late;

        public int Sum => _items.Sum();

        public ReadOnlyCollection<int> Lines => _items.AsReadOnly();

        public IReadOnlySet<int> Seen => _seen;

        public IReadOnlyDictionary<int, int> Counts => new ReadOnlyDictionary<int, int>(_counts);

        public IEnumerable<int> Waiting => _waiting;

        public IReadOnlyCollection<int> Undo => _undo;

        public IReadOnlyList<int> Array => _array;

        public IReadOnlyList<int> History => _history;

        public ICollection<int> Late => _late ??= [];

        public IEnumerable<int> Even => _items.Where(static item => item % 2 == 0);

        public void Add(int item)
        {
            _items.Add(item);
            _seen.Add(item);
            _counts[item] = 1;
            _waiting.Enqueue(item);
            _undo.Push(item);
            (_array, _history) = ([.. _array, item], _history.Add(item));
            Late.Add(item);
        }
    }

    internal sealed class Tagged
    {
        private static readonly List<string> None = [];

        public Dictionary<string, int> Tags { get; } = new(StringComparer.OrdinalIgnoreCase);

        public IReadOnlyList<string> Notes { get; } = None;

        public List<string> Names { get; } = [];
    }

    internal sealed class Computed
    {
        [JsonIgnore]
        private readonly TimeSpan _life = TimeSpan.FromHours(1);

        [JsonIgnore]
        private string? _label;

        public int Price { get; set; }

        [JsonIgnore]
        public string? Secret { get; set; }

        public int Total => 2 * Price;

        public string Kind => "computed";

        public bool IsFresh => DateTime.UtcNow - _life < DateTime.UnixEpoch;

        public bool HasSecret => Secret is not null;

        public string Label => _label ??= $"{Price}";
    }

    internal sealed class Unit
    {
        public static readonly Unit Piece = new();

        private Unit()
        {
        }

        public string Name { get; } = "piece";
    }

    internal sealed class Counted
    {
        public Unit Unit { get; } = Unit.Piece;
    }

    internal readonly struct Cents(long cents)
    {
        public decimal Euros => cents / 100m;
    }

    internal sealed class Seeded(int seed)
    {
        public int Next { get; } = seed + 1;
    }

    [JsonSerializable(typeof(Placed))]
    [JsonSerializable(typeof(Cart))]
    internal sealed partial class Events : JsonSerializerContext;
}
