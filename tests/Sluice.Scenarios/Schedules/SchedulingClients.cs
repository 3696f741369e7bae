using System.Diagnostics;
using System.Globalization;
using System.Threading.Channels;

namespace Sluice.Scenarios.Schedules;

/// <summary>Sends shipments with idempotent producers of Java, kcat and Sluice. Each method returns why it has failed, or null.</summary>
internal sealed class SchedulingClients : IDisposable
{
    private readonly ClientProcesses _processes = new("Schedules");
    private readonly Channel<string> _javaAnswers = Channel.CreateUnbounded<string>();
    private readonly string _servers;
    private readonly Process _java;
    private readonly KafkaClient _sluice;

    public SchedulingClients(string servers)
    {
        (_servers, _sluice) = (servers, new KafkaClient(servers));
        _java = _processes.Start(
            "Java", isJava: true, ["Scheduler", servers, Shipment.Topic, Shipment.Id], line => _javaAnswers.Writer.TryWrite(line));
    }

    public (string Name, Func<Shipment, Task<string?>> SendAsync)[] All =>
        [("java", SendWithJavaAsync), ("kcat", SendWithKcatAsync), ("sluice", SendWithSluiceAsync)];

    public void Dispose()
    {
        _processes.Dispose();
        _sluice.Dispose();
    }

    private async Task<string?> SendWithJavaAsync(Shipment shipment)
    {
        string due = shipment.DueMs?.ToString(CultureInfo.InvariantCulture) ?? "cancel";
        await _java.StandardInput.WriteLineAsync($"{due} {string.Join(' ', shipment.Keys)}");
        string answer = await _javaAnswers.Reader.ReadAsync().AsTask().WaitAsync(SluiceProgram.Patience);
        return answer == "done" ? null : answer;
    }

    private async Task<string?> SendWithKcatAsync(Shipment shipment)
    {
        string[] headers = shipment.DueMs is { } dueMs
            ? ["-H", $"sluice-deliver-at={DateTimeOffset.FromUnixTimeMilliseconds(dueMs):O}", "-H", $"sluice-schedule-id={Shipment.Id}"]
            : ["-H", $"sluice-schedule-cancel={Shipment.Id}"];

        // Without -E, kcat ends as soon as it can't reach the brokers that it has tried so far.
        string[] words = ["-P", "-E", "-b", _servers, "-t", Shipment.Topic, "-K:", "-X", "enable.idempotence=true", .. headers];
        var start = new ProcessStartInfo("kcat", words) { RedirectStandardInput = true, RedirectStandardError = true };
        using Process kcat = Process.Start(start)!;
        foreach (string key in shipment.Keys) await kcat.StandardInput.WriteLineAsync($"{key}:{shipment.DueMs}");
        kcat.StandardInput.Close();
        string errors = await kcat.StandardError.ReadToEndAsync();
        await kcat.WaitForExitAsync();
        return kcat.ExitCode == 0 ? null : errors.Trim().Split('\n')[^1];
    }

    private async Task<string?> SendWithSluiceAsync(Shipment shipment)
    {
        try
        {
            await Task.WhenAll(shipment.Keys.Select(key => SendAsync(key).AsTask()));
            return null;
        }
        catch (KafkaException failure)
        {
            return failure.Message;
        }

        ValueTask<DeliveryResult> SendAsync(string key) => shipment.DueMs is { } dueMs
            ? _sluice.ScheduleAsync(Shipment.Topic, key, $"{dueMs}", DateTimeOffset.FromUnixTimeMilliseconds(dueMs), Shipment.Id)
            : _sluice.CancelScheduledAsync(Shipment.Topic, key, Shipment.Id);
    }
}
