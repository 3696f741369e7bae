using System.Reflection;
using Sluice.Confluent;
using Xunit;
using Real = Confluent.Kafka;

namespace ConfluentApplication;

public sealed class SurfaceTests
{
    private const BindingFlags All =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.FlattenHierarchy;

    /// <summary>Parts of the names that are left out on purpose.</summary>
    private static readonly string[] LeftOut =
    [
        "SerializerBuilder", "DeserializerBuilder", "ISerdeDisposable", "SerdeExtensions", // experimental in 2.16
        "IClusterIdAware", " ClusterId(IClient", // experimental in 2.16
        "OffsetSpec: protected Void .ctor", "Spec: can be inherited", // no client could use another kind
        "AclsException: op_", // compare their results instead
    ];

    [Fact]
    public void Everything_public_in_Confluents_assembly_exists_with_the_same_signature()
    {
        string[] missing = [.. Describe(typeof(Real.Handle).Assembly).Except(Describe(typeof(Handle).Assembly))];

        string[] unexpected = [.. missing.Where(line => !LeftOut.Any(part => line.Contains(part, StringComparison.Ordinal)))];
        Assert.True(unexpected.Length == 0, string.Join('\n', unexpected));
    }

    [Theory]
    [InlineData(typeof(ProducerConfig))]
    [InlineData(typeof(ConsumerConfig))]
    public void Each_setting_has_documentation(Type config)
    {
        string documentation = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Sluice.Confluent.xml"));

        Assert.All(
            config.GetProperties(),
            one => Assert.Contains($"\"P:{one.DeclaringType}.{one.Name}\"", documentation, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(typeof(ProducerConfig), typeof(Real.ProducerConfig))]
    [InlineData(typeof(ConsumerConfig), typeof(Real.ConsumerConfig))]
    public void Each_property_writes_the_setting_that_Confluent_writes(Type ours, Type theirs)
    {
        // Confluent writes values for the grant type that librdkafka doesn't have.
        foreach (PropertyInfo property in theirs.GetProperties().Where(one => one.Name != nameof(ClientConfig.SaslOauthbearerGrantType)))
            Assert.Equal(Write(theirs, property), Write(ours, ours.GetProperty(property.Name)!));

        static IEnumerable<string> Write(Type owner, PropertyInfo property)
        {
            Type type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
            var config = (IEnumerable<KeyValuePair<string, string>>)Activator.CreateInstance(owner)!;
            foreach (object value in type.IsEnum ? Enum.GetValues(type) : new[] { Convert.ChangeType(7, type, null) })
            {
                property.SetValue(config, value);
                yield return $"{config.Single()} {(property.CanRead ? property.GetValue(config) : null)}";
            }
        }
    }

    private static IEnumerable<string> Describe(Assembly assembly) =>
        from type in assembly.GetExportedTypes()
        from fact in Describe(type)
        select $"{type}: {fact}"
            .Replace("Confluent.Kafka.", "", StringComparison.Ordinal).Replace("Sluice.Confluent.", "", StringComparison.Ordinal);

    private static IEnumerable<string> Describe(Type type)
    {
        yield return type.IsSealed ? "exists" : "can be inherited";
        yield return "exists";
        for (Type? parent = type.BaseType; parent is not null; parent = parent.BaseType) yield return $"is {parent}";
        foreach (Type contract in type.GetInterfaces().Where(one => one.IsVisible)) yield return $"is {contract}";
        foreach (FieldInfo field in type.GetFields(All).Where(one => one.IsPublic || one.IsFamily || one.IsFamilyOrAssembly))
            yield return $"{field} {field.Attributes} {(field.IsLiteral ? field.GetRawConstantValue() : null)}";
        foreach (MethodBase method in type.GetMembers(All).OfType<MethodBase>())
        {
            if (!method.IsPublic && !method.IsFamily && !method.IsFamilyOrAssembly) continue;
            string signature = $"{(method.IsPublic ? "" : "protected ")}{(method.IsStatic ? "static " : "")}{method}";
            yield return method.Name is "op_Equality" or "op_Inequality" ? method.Name : signature; // these may be inherited
            if (method is { IsVirtual: true, IsFinal: false }) yield return $"{signature} is virtual";
            if (method.Name.StartsWith("op_", StringComparison.Ordinal)) continue; // nobody can name their arguments
            foreach (ParameterInfo one in method.GetParameters())
                yield return $"{signature} takes {one.Position} as {one.Name}{(one.IsOptional ? $" = {one.DefaultValue}" : "")}";
        }
    }
}
