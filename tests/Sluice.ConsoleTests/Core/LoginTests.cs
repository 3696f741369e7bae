using System.Net;
using System.Net.Http.Json;
using System.Net.WebSockets;
using Sluice.WebConsole;
using Sluice.WebConsole.Sessions;
using Xunit;

namespace Sluice.ConsoleTests.Core;

public sealed class LoginTests
{
    private readonly Probes _probes = new();

    [Theory]
    [InlineData("0.0.0.0", SecurityProtocol.Plaintext)]
    [InlineData("", SecurityProtocol.Plaintext)]
    [InlineData("localhost.example.com", SecurityProtocol.Plaintext)]
    [InlineData("localhost", SecurityProtocol.SaslPlaintext)]
    public async Task A_console_that_needs_a_login_does_not_start_without_one(string host, SecurityProtocol protocol)
    {
        var options = new ConsoleOptions { Listeners = [new(host, 0)], Client = new() { SecurityProtocol = protocol }, Password = "" };
        ArgumentException refusal = await Assert.ThrowsAsync<ArgumentException>(() => ConsoleServer.StartAsync(options));
        Assert.StartsWith("The console needs a login", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void One_listener_for_other_machines_makes_a_console_read_only_unless_changes_are_allowed()
    {
        var options = new ConsoleOptions { Listeners = [new("localhost", 0), new("::1", 0)], Client = new() };
        Assert.False(options.IsReadOnly);
        options.Listeners = [.. options.Listeners, new("10.0.0.1", 0)];
        Assert.True(options.IsReadOnly);
        options.ReadOnly = false;
        Assert.False(options.IsReadOnly);
    }

    [Fact]
    public async Task Every_route_needs_the_login_and_every_change_is_refused_if_the_console_is_read_only()
    {
        await using TestConsole console = await TestConsole.StartAsync(console: one => (one.Password, one.ReadOnly) = ("secret", true));
        var routes = new Routes();
        Areas.Map(routes);
        foreach (Routes.Route route in routes.All) Assert.Equal(401, await CallAsync(route));
        await Assert.ThrowsAsync<WebSocketException>(console.ConnectAsync);
        await console.LogInAsync("admin", "secret");
        foreach (Routes.Route route in routes.All.Where(one => one.IsChange)) Assert.Equal(403, await CallAsync(route));

        async Task<int> CallAsync(Routes.Route route) => (await console.TryAsync(route.Method, string.Join('/', route.Pattern))).Status;
    }

    [Fact]
    public async Task A_logout_ends_the_cookie_and_its_sockets()
    {
        await using TestConsole console = await TestConsole.StartAsync(console: _probes.AttachWithPassword);
        using HttpResponseMessage login = await console.Http.PostAsJsonAsync("session", new { user = "admin", Probes.Password });
        string cookie = login.Headers.GetValues("Set-Cookie").Single();
        Assert.EndsWith("samesite=strict; httponly", cookie, StringComparison.Ordinal);
        using TestSocket socket = await console.SubscribeAsync("count");
        await socket.ReceiveAsync();

        await console.SendAsync("DELETE", "session");

        await Assert.ThrowsAsync<WebSocketException>(socket.ReceiveAsync);
        console.Browser.CookieContainer.SetCookies(console.Http.BaseAddress!, cookie);
        Assert.Equal(401, (await console.TryAsync("GET", "user")).Status);
        await Until.TrueAsync(() => console.Server.Usage is { Sessions: 0, Sockets: 0, Subscriptions: 0 });
    }

    [Fact]
    public async Task A_session_ends_when_it_is_idle_and_a_socket_keeps_it_only_for_some_hours()
    {
        await using TestConsole console = await TestConsole.StartAsync(console: _probes.AttachWithPassword);
        await console.LogInAsync("admin", Probes.Password);
        _probes.Advance(ConsoleLimits.SessionIdleTime);
        Assert.Equal(401, (await console.TryAsync("GET", "user")).Status);

        await console.LogInAsync("admin", Probes.Password);
        using TestSocket socket = await console.ConnectAsync();
        _probes.Advance(ConsoleLimits.SessionIdleTime);
        Assert.Equal("admin", (string?)await console.GetAsync("user"));
        _probes.Advance(ConsoleLimits.SessionTime);
        await Assert.ThrowsAsync<WebSocketException>(socket.ReceiveAsync);
    }

    [Fact]
    public async Task After_some_wrong_logins_even_the_right_one_must_wait()
    {
        await using TestConsole console = await TestConsole.StartAsync(console: _probes.AttachWithPassword);
        Assert.Equal(401, await TryAsync(console, "guess", Probes.Password));
        await console.LogInAsync("admin", Probes.Password);
        for (int i = 1; i < ConsoleLimits.WrongLoginsPerAddress; i++) Assert.Equal(401, await TryAsync(console, "admin", "guess"));
        Assert.Equal(429, await TryAsync(console, "admin", Probes.Password));
        _probes.Advance(ConsoleLimits.WrongLoginTime);
        Assert.Equal(200, await TryAsync(console, "admin", Probes.Password));
        Assert.DoesNotMatch("guess|sesame", string.Concat(_probes.Lines));
    }

    [Fact]
    public void Attempts_count_for_each_IPv4_address_for_each_IPv6_network_and_for_all()
    {
        Assert.Equal(ConsoleLimits.WrongLoginsPerAddress, CountAllowed("2001:db8::"));
        Assert.Equal(ConsoleLimits.WrongLogins, CountAllowed("::ffff:10.0.0."));

        int CountAllowed(string prefix)
        {
            var attempts = new LoginAttempts(_probes);
            return Enumerable.Range(1, 200).Count(i => attempts.TryBegin(IPAddress.Parse($"{prefix}{i}")));
        }
    }

    [Theory]
    [InlineData(SaslMechanism.Plain)]
    [InlineData(SaslMechanism.ScramSha512)]
    [Trait("Category", "Slow")]
    public async Task A_user_of_the_cluster_may_do_what_the_ACLs_allow_whatever_login_the_settings_have(SaslMechanism mechanism)
    {
        await using TestConsole console = await TestConsole.StartAsync(
            cluster => (cluster.User("alice", "a \"b\"; c").UseAuthorizer, cluster.SaslMechanisms) = (true, [mechanism]),
            options => options.Password = "ignored");
        Assert.Equal(401, await TryAsync(console, "admin", "ignored"));
        await console.LogInAsync("alice", "a \"b\"; c");
        Assert.Equal(401, await TryAsync(console, "alice", "wrong"));
        Assert.Equal(403, (await console.TryAsync("POST", "topics", new { name = "orders" })).Status);
        await console.LogInAsync("admin", "admin");
        await console.SendAsync("POST", "topics", new { name = "orders" });
    }

    [Theory]
    [InlineData(ConsoleOptions.PublishedPassword, "localhost:8080", 200)]
    [InlineData(ConsoleOptions.PublishedPassword, "rebound.example:8080", 403)]
    [InlineData(Probes.Password, "console.example:8080", 200)]
    public async Task Only_a_secret_password_works_under_other_names_than_localhost(string password, string host, int status)
    {
        await using TestConsole console = await TestConsole.StartAsync(console: options => options.Password = password);
        console.Http.DefaultRequestHeaders.Host = host;
        Assert.Equal(status, await TryAsync(console, "admin", password));
    }

    [Fact]
    public async Task A_new_password_ends_the_sessions_and_sockets_of_only_that_user()
    {
        await using TestConsole console = await TestConsole.StartAsync(
            cluster => cluster.User("alice", "old").User("bob", "same").SaslMechanisms = [SaslMechanism.ScramSha512], _probes.Attach);
        await console.LogInAsync("alice", "old");
        using TestSocket socket = await console.ConnectAsync();
        console.Browser.CookieContainer.GetAllCookies()[0].Expired = true;
        await console.LogInAsync("bob", "same");
        await console.SendAsync("PUT", "users", new { name = "alice", password = "new" });

        // The broker may hear of the change only after a first check.
        using var patience = new CancellationTokenSource(TestConsole.Patience);
        do
        {
            _probes.Advance(TimeSpan.Zero);
            await Task.Delay(500, patience.Token);
        }
        while (console.Server.Usage.Sessions == 2);

        await Assert.ThrowsAsync<WebSocketException>(socket.ReceiveAsync);
        Assert.Equal("bob", (string?)await console.GetAsync("user"));
    }

    [Fact]
    public async Task A_cluster_that_checks_no_passwords_lets_nobody_in()
    {
        await using TestConsole console = await TestConsole.StartAsync(console: options => options.Mechanisms = [SaslMechanism.Plain]);
        Assert.Equal(502, await TryAsync(console, "alice", "anything"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task New_sessions_replace_those_that_are_idle_for_the_longest_time_or_have_an_old_password()
    {
        var options = new ConsoleOptions { Listeners = [], Client = new() { BootstrapServers = "x:1" }, Time = _probes };
        options.Mechanisms = [SaslMechanism.Plain];
        options.Capacity = new ConsoleCapacity(Users: 20);
        var usage = new ConsoleUsage();
        await using var store = new SessionStore(options, usage);
        Session[] tabs = [.. Enumerable.Range(0, ConsoleLimits.SessionsPerUser + 1).Select(_ => Open("alice", "old"))];
        Assert.Same(tabs[0], Assert.Single(tabs, one => one.Ended.IsCancellationRequested));
        Assert.Single(tabs.DistinctBy(one => one.User));

        Session alice = Open("alice", "new");
        Assert.Equal(1, usage.Sessions);
        for (int i = 0; i < options.Capacity.Users; i++) Open($"user{i}", "secret");
        Assert.Null(store.Find(alice.Token));
        Assert.Equal(options.Capacity.Users, usage.Sessions);

        Session Open(string name, string password)
        {
            _probes.Advance(TimeSpan.FromSeconds(1));
            return store.Open(new ConsoleUser(options, name, (SaslMechanism.Plain, password)));
        }
    }

    [Theory]
    [InlineData(128, 100_000, 16)]
    [InlineData(1536, 100_000, 96)]
    [InlineData(65_536, 100_000, 256)]
    [InlineData(65_536, 2400, 100)]
    public void The_number_of_users_follows_the_heap_and_the_descriptors(long heapMiB, long descriptors, int users)
    {
        var capacity = ConsoleCapacity.For(heapMiB << 20, descriptors);
        Assert.Equal(users, capacity.Users);
        Assert.True(capacity.Subscriptions >= capacity.Sockets);
        Assert.True(capacity.Sockets + ConsoleLimits.Calls + ConsoleLimits.Downloads < capacity.Connections / 2);
    }

    private static async Task<int> TryAsync(TestConsole console, string user, string password) =>
        (await console.TryAsync("POST", "session", new { user, password })).Status;
}
