using System.Text.Json;
using System.Text.Json.Serialization;
using Sluice.WebConsole.Live;
using Sluice.WebConsole.Sessions;

namespace Sluice.WebConsole;

/// <summary>The JSON of errors, logins and the socket.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(Problem))]
[JsonSerializable(typeof(SessionApi.Credentials))]
[JsonSerializable(typeof(SessionApi.State))]
[JsonSerializable(typeof(LiveSocket.Request))]
internal sealed partial class ConsoleJson : JsonSerializerContext;
