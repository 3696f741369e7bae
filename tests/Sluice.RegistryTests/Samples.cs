using System.Text.Json;

namespace Sluice.RegistryTests;

/// <summary>Bodies of requests, and records of other registries. Apostrophes stand for quotation marks.</summary>
internal static class Samples
{
    public static string Json(string text) => text.Replace('\'', '"');

    public static string Schema(string schema, string more = "") =>
        $"{{\"schema\":{JsonSerializer.Serialize(Json(schema))}{(more.Length > 0 ? "," : "")}{Json(more)}}}";

    public static string Record(string name, string fields = "", string more = "") =>
        Schema($"{{'type':'record','name':'{name}','fields':[{fields}]}}", more);

    public static (string Key, string Value) Stored(string subject, int version, int id, string schema) => (
        Json($"{{'keytype':'SCHEMA','subject':'{subject}','version':{version},'magic':1}}"),
        Schema(schema, $"'subject':'{subject}','version':{version},'id':{id},'deleted':false"));
}
