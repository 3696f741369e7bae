using System.Collections.Concurrent;
using Google.Protobuf.Compiler;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;

namespace Sluice.Schemas.Protobuf;

/// <summary>The files that a schema may import without a reference. Each is read when it is first needed, and then shared.</summary>
internal static class BuiltInFiles
{
    private const string Heading = "// file ";

    private static readonly ConcurrentDictionary<string, Lazy<ProtoFile>> Files = new();
    private static readonly Lazy<Dictionary<string, string>> Texts = new(ReadTexts);

    /// <summary>The message that defines the options of a declaration.</summary>
    public static ProtoMessage OptionsOf(ProtoElement element) =>
        Find("google/protobuf/descriptor.proto")!.Messages.Find(message => message.Name == element.OptionsType)!;

    /// <summary>The file has types with a JSON form of their own. That relies on their fields, so no reference replaces it.</summary>
    public static bool HasOwnJson(string path) => WithOwnJson(path) is not null;

    public static ProtoFile? Find(string path)
    {
        if (DescriptorOf(path) is null && !Texts.Value.ContainsKey(path)) return null;
        return Files.GetOrAdd(path, static path => new Lazy<ProtoFile>(() => Load(path))).Value;
    }

    private static ProtoFile Load(string path)
    {
        var linker = new ProtoLinker([]);
        ProtoFile file = linker.Read(path, DescriptorOf(path)?.SerializedData.ToBase64() ?? Texts.Value[path]);
        file.IsBuiltIn = true;
        return linker.Link(file, isNew: true);
    }

    private static FileDescriptor? WithOwnJson(string path) => path switch
    {
        "google/protobuf/any.proto" => AnyReflection.Descriptor,
        "google/protobuf/duration.proto" => DurationReflection.Descriptor,
        "google/protobuf/field_mask.proto" => FieldMaskReflection.Descriptor,
        "google/protobuf/struct.proto" => StructReflection.Descriptor,
        "google/protobuf/timestamp.proto" => TimestampReflection.Descriptor,
        "google/protobuf/wrappers.proto" => WrappersReflection.Descriptor,
        _ => null,
    };

    private static FileDescriptor? DescriptorOf(string path) => path switch
    {
        "google/protobuf/api.proto" => ApiReflection.Descriptor,
        "google/protobuf/compiler/plugin.proto" => PluginReflection.Descriptor,
        "google/protobuf/descriptor.proto" => DescriptorReflection.Descriptor,
        "google/protobuf/empty.proto" => EmptyReflection.Descriptor,
        "google/protobuf/source_context.proto" => SourceContextReflection.Descriptor,
        "google/protobuf/type.proto" => TypeReflection.Descriptor,
        _ => WithOwnJson(path),
    };

    private static Dictionary<string, string> ReadTexts()
    {
        using var reader = new StreamReader(typeof(BuiltInFiles).Assembly.GetManifestResourceStream("built-in-files.txt")!);
        var texts = new Dictionary<string, string>();
        foreach (string section in reader.ReadToEnd().Split(Heading).Skip(1))
        {
            string path = section[..section.IndexOf('\n')].TrimEnd();
            string package = path[..path.LastIndexOf('/')].Replace('/', '.');
            texts[path] = $"syntax = \"proto3\"; package {package}; {section[path.Length..]}";
        }
        return texts;
    }
}
