using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>Usual classes of events keep the bytes of System.Text.Json, and are read back whole.</summary>
public sealed class UsualEventsTests
{
    private static readonly JsonSerializerOptions Plain = new(JsonSerializerDefaults.Web) { IncludeFields = true };

    internal interface IEvent
    {
        Guid Id { get; }
    }

    [Fact]
    public void Inherited_and_required_members_are_read_back() => Check(new Shipped(3) { Carrier = "c", Size = (1, "m") });

    [Fact]
    public void Immutable_collections_are_read_back() => Check(Frozen.Create());

    [Fact]
    public void Cached_getters_are_read_back() => Check(new Cached { Lines = [2, 1] });

    [Fact]
    public void An_aggregate_with_a_private_constructor_is_read_back() => Check(Aggregate.Open("a"));

    [Fact]
    public void Captured_parameters_are_read_back() => Check(new Captured(1, 9.5m));

    [Fact]
    public void A_generic_envelope_is_read_back() => Check(new Envelope<Captured>(new(1, 2)) { Tags = { ["a"] = ["b"] } });

    private static void Check<T>(T value)
    {
        ISerde<T> serde = new SerdeRegistry().Get<T>();
        byte[] written = serde.Serialize(value);
        Assert.Equal(JsonSerializer.Serialize(value, Plain), Encoding.UTF8.GetString(written));
        Assert.Equal(Encoding.UTF8.GetString(written), JsonSerializer.Serialize(serde.Deserialize(written), Plain));
    }

    internal abstract class Event(int version) : IEvent
    {
        public Guid Id { get; } = Guid.NewGuid();

        public DateTimeOffset At { get; private init; } = DateTimeOffset.UtcNow;

        public int Version { get; protected set; } = version;

        public virtual string Kind => GetType().Name;

        public abstract string Topic { get; }
    }

    internal sealed class Shipped(int version) : Event(version)
    {
        public required string Carrier { get; init; }

        public (int Count, string Unit) Size { get; init; }

        public override string Topic { get; } = "shipments";
    }

    internal sealed class Frozen
    {
        public ImmutableArray<int> Numbers { get; private set; } = [];

        public ImmutableDictionary<string, int> Counts { get; private set; } = ImmutableDictionary<string, int>.Empty;

        public IImmutableSet<Guid> Ids { get; } = [Guid.NewGuid()];

        public static Frozen Create() => new() { Numbers = [1], Counts = ImmutableDictionary<string, int>.Empty.Add("a", 1) };
    }

    internal sealed class Cached
    {
        private readonly Lazy<int> _sum;
        private Guid? _id;
        private IReadOnlyList<int>? _sorted;

        public Cached() => _sum = new(() => Lines.Sum());

        public int Sum => _sum.Value;

        public Guid Id => _id ??= Guid.NewGuid();

        public string Token => field ??= Guid.NewGuid().ToString();

        public IReadOnlyList<int> Sorted => _sorted ??= [.. Lines.Order()];

        public List<int> Lines { get; init; } = [];
    }

    internal sealed class Aggregate
    {
        private readonly List<string> _notes = [];

        private Aggregate()
        {
        }

        public string? Name { get; private set; }

        public IReadOnlyCollection<string> Notes => [.. _notes];

        public static Aggregate Open(string name) => new() { Name = name, _notes = { name } };
    }

    internal sealed class Captured(int id, decimal amount)
    {
        public int Id => id;

        public decimal Amount => amount;

        public decimal Tax => amount * 0.2m;
    }

    internal sealed record Envelope<T>(T Data)
    {
        public string Type { get; } = typeof(T).Name;

        public IDictionary<string, List<string>> Tags { get; } = new Dictionary<string, List<string>>();
    }
}
