using System.Text.Json.Nodes;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>Reads Kubernetes' objects by paths such as <c>metadata.name</c>. What is missing is empty.</summary>
internal static class JsonPaths
{
    public static JsonNode? At(this JsonNode? node, string path) => path.Split('.').Aggregate(node, static (at, name) => at?[name]);

    public static string Text(this JsonNode? node, string path) => node.At(path)?.ToString() ?? "";

    public static int Number(this JsonNode? node, string path) => (int?)node.At(path) ?? 0;

    public static JsonNode[] Items(this JsonNode? node, string path) => [.. node.At(path)?.AsArray().OfType<JsonNode>() ?? []];

    public static string[] Texts(this JsonNode? node, string path) => [.. node.Items(path).Select(static item => item.ToString())];
}
