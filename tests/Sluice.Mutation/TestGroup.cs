namespace Sluice.Mutation;

/// <summary>The tests of one namespace, or of one class.</summary>
/// <param name="Project">The project in <c>tests</c>. If it also has tests that start nodes, name a class.</param>
/// <param name="Name">The full name of the namespace or the class.</param>
internal sealed record TestGroup(string Project, string Name);
