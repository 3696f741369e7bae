using System.Buffers;
using Successor = Sluice.Server.Metrics.PrometheusText;

namespace Sluice.Server.Telemetry;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Metrics.PrometheusText.")]
public sealed class PrometheusText(IBufferWriter<byte> output)
{
    public const string ContentType = Successor.ContentType;

    private readonly Successor _text = new(output);

    public long Length => _text.Length;

    public void Begin(string name, string help, bool isCounter) => _text.Begin(name, help, isCounter);

    public void Add(double value) => _text.Add(value);

    public void Add(double value, string label, string labelValue) => _text.Add(value, label, labelValue);

    public void Add(string name, string help, double value, bool isCounter = false) => _text.Add(name, help, value, isCounter);

    public static implicit operator Successor(PrometheusText text) => text._text;
}
