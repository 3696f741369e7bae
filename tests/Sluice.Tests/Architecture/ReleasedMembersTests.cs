using System.Reflection;
using Xunit;
using Release = Sluice.TestKit.Release;

namespace Sluice.Tests.Architecture;

/// <summary>
/// Programs can use whatever is public in an assembly that ships, so all of it must stay. The inner assemblies, such as Sluice.Storage,
/// get no more public types. A line of the lists is the name of an assembly, and a line of <see cref="ApiText"/>.
/// </summary>
public sealed class ReleasedMembersTests
{
    private const string Messages = "Sluice.Protocol.Messages";

    private static readonly string[] Projects = [.. ProjectTable.Actual().Keys.Where(static name => name != "Sluice.Protocol.Generator")];

    /// <summary>It is read late, because the first test writes it for a new release.</summary>
    private static string[] LastRelease => field ??= Release.All[^1].ReadLines("members");

    /// <summary>The list of 0.2.0 names packages, whose PublicApi.txt also has a few types of the assemblies that they contain.</summary>
    [Fact]
    public void No_public_member_is_gone() => Release.AssertNoneIsGone(
        "members",
        Projects.SelectMany(Describe).Concat(
            from project in Projects
            where File.Exists(ApiFileOf(project))
            from line in File.ReadLines(ApiFileOf(project))
            select $"{project} {line}"),
        SplitIntoPromises);

    [Fact]
    public void No_released_type_has_a_new_member_that_implementations_must_add()
    {
        HashSet<string> released = [.. LastRelease.SelectMany(SplitIntoPromises)];
        HashSet<string> types = [.. LastRelease.Select(TypeOf)];
        Tidy.NoneOf(
            "new abstract members; give them a body",
            from line in Projects.SelectMany(Describe)
            where line.Contains(": abstract ", StringComparison.Ordinal) || line.Contains(": protected abstract ", StringComparison.Ordinal)
            where types.Contains(TypeOf(line)) && !released.IsSupersetOf(SplitIntoPromises(line))
            select line);
    }

    [Fact]
    public void No_inner_assembly_has_a_new_public_type()
    {
        HashSet<string> released = [.. LastRelease.Select(TypeOf)];
        Tidy.NoneOf(
            "new public types, which could never be removed; make them internal",
            from project in Projects
            where project != "Sluice.Confluent" && !File.Exists(ApiFileOf(project))
            from type in Load(project).GetExportedTypes()
            let name = TypeOf($"{type.Assembly.GetName().Name} {ApiText.Describe(type).First()}")
            where !released.Contains(name) && !IsGeneratedMessage(type) && !IsObsolete(type)
            select name);
    }

    /// <summary>A program that imports both namespaces would stop compiling. It can't import a namespace that its release lacks.</summary>
    [Fact]
    public void No_old_name_makes_a_released_one_ambiguous()
    {
        (string Namespace, string Name)[] released =
        [
            .. from type in LastRelease.Select(TypeOf).Distinct()
               let name = type.Split(' ', 2)[1]
               select (name[..name.LastIndexOf('.')], name[(name.LastIndexOf('.') + 1)..]),
        ];
        Tidy.NoneOf(
            "obsolete types that have the name of another",
            from type in Projects.SelectMany(static project => Load(project).GetExportedTypes())
            where IsObsolete(type) && !released.Contains((type.Namespace!, type.Name))
            where released.Any(other => other.Namespace == type.Namespace) && released.Any(other => other.Name == type.Name)
            select type.FullName!);
    }

    [Theory]
    [InlineData("A N.T (sealed class, IOld)", "A N.T (sealed class, INew, IOld)", true)]
    [InlineData("A N.T (sealed class, IOld)", "A N.T (sealed class)", false)]
    [InlineData("A N.T (class)", "A N.T (sealed class)", false)]
    [InlineData("A N.T: Int32 Size { get; }", "A N.T: Int32 Size { get; set; }", true)]
    [InlineData("A N.T: Int32 Size { get; set; }", "A N.T: Int32 Size { get; init; }", false)]
    [InlineData("A N.T: Void Run(Int32 a)", "A N.T: Void Run(Int32 a, Int32 b = 0)", false)]
    [InlineData("A N.T: Void Run(Int32 a)", "B N.T: Void Run(Int32 a)", false)]
    public void A_type_may_gain_an_interface_and_a_property_an_accessor(string released, string today, bool isKept) =>
        Assert.Equal(isKept, SplitIntoPromises(today).ToHashSet().IsSupersetOf(SplitIntoPromises(released)));

    private static IEnumerable<string> SplitIntoPromises(string line)
    {
        if (!line.Contains(": ", StringComparison.Ordinal)) return SplitList(" (", ", ");
        return line.EndsWith("; }", StringComparison.Ordinal) ? SplitList(" { ", " ") : [line];

        IEnumerable<string> SplitList(string opening, string separator)
        {
            int start = line.IndexOf(opening, StringComparison.Ordinal);
            string[] items = line[(start + opening.Length)..^1].Split(separator, StringSplitOptions.RemoveEmptyEntries);
            return items.Select(item => $"{line[..start]} with {item}");
        }
    }

    /// <summary>Returns the assembly and the type with which a line begins.</summary>
    private static string TypeOf(string line) => line.Split([": ", " ("], 2, StringSplitOptions.None)[0];

    private static IEnumerable<string> Describe(string project)
    {
        Assembly assembly = Load(project);
        string name = assembly.GetName().Name!;
        return assembly.GetExportedTypes().SelectMany(ApiText.Describe).Select(line => $"{name} {line}");
    }

    private static Assembly Load(string project) => Assembly.Load(project == "Sluice.Cli" ? "sluice" : project);

    private static string ApiFileOf(string project) => Repository.PathOf($"src/{project}/PublicApi.txt");

    private static bool IsObsolete(Type type) => !type.IsByRefLike && type.IsDefined(typeof(ObsoleteAttribute), inherit: false);

    private static bool IsGeneratedMessage(Type type) => type.Assembly.GetName().Name == Messages
        && !Repository.CSharp($"src/{Messages}").Any(file => Path.GetFileNameWithoutExtension(file) == type.Name);
}
