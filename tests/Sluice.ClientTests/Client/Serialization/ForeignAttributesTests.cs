using System.Buffers;
using System.Runtime.Serialization;
using System.Text;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;
using Xunit;
using Stj = System.Text.Json.Serialization;

namespace Sluice.Tests.Client.Serialization;

/// <summary>The attributes of Newtonsoft.Json and of data contracts are honoured or refused. Newtonsoft.Json itself is the judge.</summary>
public sealed partial class ForeignAttributesTests
{
    private static readonly System.Text.Json.JsonSerializerOptions Web = System.Text.Json.JsonSerializerOptions.Web;

    private static readonly JsonSerializerSettings CamelCase = new()
    {
        ContractResolver = new DefaultContractResolver { NamingStrategy = new CamelCaseNamingStrategy() },
    };

    [JsonConverter(typeof(StringEnumConverter))]
    internal enum Stage { New, [EnumMember(Value = "on-its-way")] Shipped }

    internal interface IUser
    {
        string? Password { get; }
    }

    public static TheoryData<bool> WithAndWithoutContext => [false, true];

    [Theory]
    [MemberData(nameof(WithAndWithoutContext))]
    public void Both_libraries_write_the_same_and_read_it_back(bool withContext)
    {
        Check(new Payment(1, 9.5m) { Day = DayOfWeek.Monday, Stages = { [Stage.Shipped] = Stage.Shipped, [Stage.New] = null } });
        Check(new User { Id = 1, Password = "secret" });
        Check(Contract.Create());
        Check(new Snake { OrderId = 2, Rest = { ["more"] = "m" } });
        Check(new Built("a", [1]));
        Check(new Tree(Stage.Shipped, [new(Stage.New, [new(Stage.Shipped, [], null)], DayOfWeek.Friday)], DayOfWeek.Monday));
        Check(new Swapped("n", "t"));
        Check(new Shadowed { AtMs = 5 });

        void Check<T>(T value)
        {
            string expected = JsonConvert.SerializeObject(value, CamelCase), written = Write(value, withContext);
            Assert.True(JToken.DeepEquals(JToken.Parse(expected), JToken.Parse(written)), $"{expected} {written}");
            Assert.Equal(written, Write(Read<T>(expected, withContext), withContext));
            Assert.Equal(written, Write(Read<T>(written, withContext), withContext));
        }
    }

    [Theory]
    [MemberData(nameof(WithAndWithoutContext))]
    public void A_key_keeps_its_bytes(bool withContext)
    {
        Check(new Payment(1, 9.5m) { Day = DayOfWeek.Monday, Stages = { [Stage.Shipped] = Stage.Shipped } });
        Check(new Snake { OrderId = 2 });
        Check(new Swapped("n", "t"));

        void Check<T>(T key)
        {
            var writer = new ArrayBufferWriter<byte>();
            Create(withContext).Get<T>().Serialize(key, writer, SerdeExtensions.Key);
            Assert.Equal(WriteAsBefore(key), Encoding.UTF8.GetString(writer.WrittenSpan));
            Assert.Equal(WriteAsBefore(key), WriteAsBefore(Read<T>(WriteAsBefore(key), withContext)));
        }
    }

    [Fact]
    public void A_key_that_hides_a_member_is_refused_unless_the_application_includes_that_member()
    {
        var user = new User { Password = "secret" };
        AssertRefused("hides Password", () => WriteKey(user));
        AssertRefused("hides Password", () => WriteKey<IUser>(user));
        AssertRefused("hides Password", () => WriteKey(new Session(user)));
        AssertRefused("which it ignores", () => WriteKey<Account[]>([user]));
        AssertRefused("hides Note", () => WriteKey(Contract.Create()));
        Assert.Equal("""{"id":1}""", WriteKey(new Included(1)));
    }

    [Fact]
    public void Two_members_with_one_name_are_refused() => AssertRefused("\"id\" twice", () => Write(new Document("d", 1), false));

    [Fact]
    public void A_compared_enum_is_read_as_a_number_too() => Assert.Equal(Stage.New, Read<Staged>(Write(new Staged(), false), false).Stage);

    [Theory]
    [MemberData(nameof(WithAndWithoutContext))]
    public void Records_with_the_names_and_forms_of_earlier_releases_are_read(bool withContext)
    {
        Payment old = Read<List<Payment>>("""[{"id":1,"amount":9.5,"day":1,"stages":{"Shipped":1}}]""", withContext)[0];
        Assert.Equal((9.5m, DayOfWeek.Monday, Stage.Shipped), (old.Amount, old.Day, old.Stages[Stage.Shipped]));
        Assert.Equal(1, Read<Payment>("""{"amount":2,"amt":1}""", withContext).Amount);
        Assert.Equal(5, Read<Shadowed>("""{"at":"0001-01-01T00:00:00","atMs":5}""", withContext).AtMs);
        Assert.Equal(new Swapped("n", "t"), Read<Swapped>("""{"name":"n","title":"t"}""", withContext));
        Assert.Equal(new Swapped("n", "t"), Read<Swapped>("""{"login":"n","name":"t"}""", withContext));
        Assert.Equal("more", Assert.Single(Read<Snake>("""{"orderId":2,"rest":{"more":"m"}}""", withContext).Rest).Key);
        Assert.Equal("kept", Read<Contract>("""{"number":1,"notChosen":"kept"}""", withContext).NotChosen);
        Assert.Null(Read<User>("""{"id":1,"password":"secret"}""", withContext).Password);
    }

    [Theory]
    [MemberData(nameof(WithAndWithoutContext))]
    public void A_password_is_not_published_however_its_owner_is_declared(bool withContext)
    {
        var user = new User { Id = 1, Password = "secret" };
        Assert.Equal("""{"id":1}""", Write<object>(user, withContext));
        Assert.Equal("""{"id":1}""", Write<IUser>(user, withContext));
        Assert.Equal("""[{"id":1}]""", Write<IUser[]>([user], withContext));
        Assert.Equal("""{"id":1}""", Write<Account>(user, withContext));
        Assert.Throws<InvalidOperationException>(() => Write<Account[]>([user], withContext));
    }

    [Fact]
    public void Generated_code_that_would_write_a_password_is_not_used() => Assert.Throws<InvalidOperationException>(
        () => new SerdeRegistry().UseJson(Fast.Default).Get<Session>().Serialize(new(new User { Password = "secret" })));

    [Fact]
    public void What_only_Newtonsoft_can_do_is_refused_by_name_unless_the_application_has_chosen_a_form()
    {
        const string Named = "UnixDateTimeConverter))] on At";
        ISerde<Timed> withSchema = SerdeRegistry.CreateJson(Web.GetTypeInfo<Timed>());
        AssertRefused(Named, () => Write(new Timed(default), false));
        AssertRefused(Named, () => Write<object[]>([new Timed(default)], false));
        AssertRefused(Named, () => WriteKey(new Timed(default)));
        AssertRefused(Named, () => withSchema.Serialize(new Timed(default)));
        Assert.Equal(DateTime.UnixEpoch, Read<Timed>("""{"at":"1970-01-01T00:00:00Z"}""", false).At);
        Assert.Equal("""{"at":"0001-01-01T00:00:00","own":1}""", Write(new Chosen(default, 1), false));
        Assert.Equal(2, Read<Chosen>("""{"foreign":2}""", false).Count);
        Assert.Throws<System.Text.Json.JsonException>(() => Read<Contract>("""{"note":"n"}""", false));
    }

    private static SerdeRegistry Create(bool withContext) => withContext ? new SerdeRegistry().UseJson(Marked.Default) : new();

    private static string Write<T>(T value, bool withContext) => Encoding.UTF8.GetString(Create(withContext).Get<T>().Serialize(value));

    private static string WriteAsBefore<T>(T value) => System.Text.Json.JsonSerializer.Serialize(value, Web);

    private static string WriteKey<T>(T key)
    {
        var writer = new ArrayBufferWriter<byte>();
        new SerdeRegistry().Get<T>().Serialize(key, writer, SerdeExtensions.Key);
        return Encoding.UTF8.GetString(writer.WrittenSpan);
    }

    private static void AssertRefused(string reason, Func<object> write) =>
        Assert.Contains(reason, Assert.Throws<InvalidOperationException>(write).Message, StringComparison.Ordinal);

    private static T Read<T>(string json, bool withContext) => Create(withContext).Get<T>().Deserialize(Encoding.UTF8.GetBytes(json));

    internal sealed record Payment(int Id, [property: JsonProperty("amt")] decimal Amount)
    {
        [JsonConverter(typeof(StringEnumConverter))]
        public DayOfWeek? Day { get; init; }

        [JsonProperty(NullValueHandling = NullValueHandling.Ignore)]
        public string? Note { get; set; }

        public Dictionary<Stage, Stage?> Stages { get; } = [];
    }

    internal sealed record Swapped([property: JsonProperty("login")] string Name, [property: JsonProperty("name")] string Title);

    internal sealed record Tree(
        [property: JsonProperty("st")] Stage Stage,
        [property: JsonProperty("kids")] List<Tree> Children,
        [property: JsonProperty("on"), JsonConverter(typeof(StringEnumConverter))] DayOfWeek? Day);

    internal sealed record Document([property: JsonProperty("id")] string Key, int Id);

    internal sealed class Shadowed
    {
        [JsonIgnore]
        public DateTime At { get; set; }

        [JsonProperty("at")]
        public long AtMs { get; set; }
    }

    internal sealed class Staged
    {
        private readonly List<Stage> _history = [Stage.New];

        public Stage Stage => _history[^1];
    }

    internal class Account
    {
        public int Id { get; set; }

        public virtual string? Password { get; set; }
    }

    internal sealed class User : Account, IUser
    {
        [JsonIgnore]
        public override string? Password { get; set; }

        [IgnoreDataMember]
        public string Token { get; } = "secret";
    }

    internal sealed record Included([property: JsonIgnore, Stj.JsonInclude] int Id);

    internal sealed record Session(User User);

    [DataContract]
    internal sealed class Contract
    {
        [DataMember(Name = "code")]
        private string? _code;

        [DataMember(Name = "no", IsRequired = true)]
        public int Number { get; private set; }

        [DataMember(EmitDefaultValue = false)]
        public int Zero { get; set; }

        [DataMember]
        public string? Note { get; set; } = "secret";

        public string? Code => _code;

        public string? NotChosen { get; set; } = "secret";

        public static Contract Create() => new() { _code = "c", Number = 3 };

        public bool ShouldSerializeNote() => Note != "secret";
    }

    [JsonObject(NamingStrategyType = typeof(SnakeCaseNamingStrategy))]
    internal sealed class Snake
    {
        public int OrderId { get; set; }

        [JsonExtensionData]
        public IDictionary<string, object> Rest { get; } = new Dictionary<string, object>();

        public int Calls { get; set; }

        [OnSerializing]
        private void Count(StreamingContext context) => Calls = 1;
    }

    internal sealed class Built
    {
        public Built(string name) : this(name, [])
        {
        }

        [JsonConstructor]
        internal Built(string name, IEnumerable<int> items) => (Name, Items) = (name ?? throw new ArgumentException("none"), [.. items]);

        [JsonProperty("n")]
        public string Name { get; }

        public IReadOnlyList<int> Items { get; }
    }

    internal sealed record Timed([property: JsonConverter(typeof(UnixDateTimeConverter))] DateTime At);

    internal sealed record Chosen(
        [property: JsonConverter(typeof(UnixDateTimeConverter)), Stj.JsonInclude] DateTime At,
        [property: JsonProperty("foreign"), Stj.JsonPropertyName("own")] int Count);

    [Stj.JsonSerializable(typeof(object))]
    [Stj.JsonSerializable(typeof(System.Text.Json.JsonElement))]
    [Stj.JsonSerializable(typeof(List<Payment>))]
    [Stj.JsonSerializable(typeof(Swapped))]
    [Stj.JsonSerializable(typeof(Tree))]
    [Stj.JsonSerializable(typeof(Shadowed))]
    [Stj.JsonSerializable(typeof(User))]
    [Stj.JsonSerializable(typeof(IUser[]))]
    [Stj.JsonSerializable(typeof(Account[]))]
    [Stj.JsonSerializable(typeof(Contract))]
    [Stj.JsonSerializable(typeof(Snake))]
    [Stj.JsonSerializable(typeof(Built))]
    internal sealed partial class Marked : Stj.JsonSerializerContext;

    [Stj.JsonSourceGenerationOptions(
        System.Text.Json.JsonSerializerDefaults.Web, GenerationMode = Stj.JsonSourceGenerationMode.Serialization)]
    [Stj.JsonSerializable(typeof(Session))]
    internal sealed partial class Fast : Stj.JsonSerializerContext;
}
