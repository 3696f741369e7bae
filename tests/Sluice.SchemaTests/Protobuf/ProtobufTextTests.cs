using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using Sluice.Schemas;
using Xunit;

namespace Sluice.SchemaTests.Protobuf;

public sealed class ProtobufTextTests
{
    private const string Order = Protos.Proto3 + """
        package shop; // a comment
        import "google/type/money.proto"; import "confluent/meta.proto";
        option java_package = "com." 'shop';
        enum State { NEW = 0; PAID = 2; LOST = -1; }
        message Order {
          oneof payer { string card = 7; State state = 4; }
          google.type.Money price = 0x3 [(confluent.field_meta).tags = "PII"];
          optional int64 id = 1; reserved 9 to 11, 8; /* another */
          map<string, Line> lines = 2;
          message Line {}
        }
        """;

    [Fact]
    public void The_print_keeps_names_and_orders_but_not_comments() => Assert.Equal(
        """
        syntax = "proto3";
        package shop;

        import "google/type/money.proto";
        import "confluent/meta.proto";

        option java_package = "com.shop";

        message Order {
          reserved 9 to 11;
          reserved 8;

          google.type.Money price = 3 [(confluent.field_meta).tags = "PII"];
          optional int64 id = 1;
          map<string, Line> lines = 2;

          oneof payer {
            string card = 7;
            State state = 4;
          }

          message Line {}
        }
        enum State {
          NEW = 0;
          PAID = 2;
          LOST = -1;
        }

        """.ReplaceLineEndings("\n"),
        Protos.Parse(Order).Text);

    [Fact]
    public void An_empty_line_is_indented_like_the_head_of_its_block() => Assert.Contains(
        "    reserved 1;\n  \n    optional B b = 2;",
        Protos.Parse("message A { message B { reserved 1; optional B b = 2; } }").Text);

    [Theory]
    [InlineData("message A { A b = 2; int32 a = 1; }", "message A { int32 a = 1 [json_name = 'a']; .p.A b = 2; }", true)]
    [InlineData("enum E { A = 0; C = 2; B = 1; reserved 5, 4; }", "enum E { reserved 4; A = 0; B = 1; C = 2; reserved 5; }", true)]
    [InlineData("option (b) = 1; option (a) = 2;", "option (a) = 2; option (b) = 1;", true)]
    [InlineData("option (file_meta) = 1;", "option (file_meta) = 2;", false)]
    [InlineData("message A {} message B {}", "message B {} message A {}", false)]
    [InlineData(
        "option (confluent.file_meta) = { params { key: 'b' value: '2' } params { key: 'a' value: '1' } doc: 'x' };",
        "option (confluent.file_meta).doc = 'x'; option (confluent.file_meta).params = [{key: 'a', value: '1'}, {key: 'b', value: '2'}];",
        true)]
    [InlineData(
        "message A { map<string, A> to_a = 1; }",
        "message A { repeated .p.A.ToAEntry to_a = 1; message ToAEntry { option map_entry = true; string key = 1; A value = 2; } }",
        true)]
    public void Normalizing_removes_only_differences_without_a_meaning(string first, string second, bool areSame)
    {
        const string Head = Protos.Proto3 + "package p; import 'confluent/meta.proto';";
        Assert.Equal(areSame, Protos.Parse(Head + first).NormalizedText == Protos.Parse(Head + second).NormalizedText);
    }

    [Theory]
    [InlineData(Order)]
    [InlineData("""message A { optional bytes b = 1 [default = "\377\n"]; optional float f = 2 [default = -inf, json_name = "é"]; }""")]
    [InlineData("message A { repeated group G = 1 { required A a = 1; } extensions 5 to max; } extend A { optional int32 x = 5; }")]
    [InlineData(Protos.Edition + "option features.field_presence = IMPLICIT; message A { reserved x; int32 a = 1; }")]
    [InlineData("edition = '2024'; local message A { export enum E { X = 0; } }")]
    [InlineData("message A {} service S { rpc Get (stream A) returns (A) { option deprecated = true; } }")]
    public void Text_and_descriptor_have_the_same_normalized_text(string text)
    {
        ParsedSchema schema = Protos.Parse(text);
        Assert.All(
            [schema.TextIn("serialized")!, schema.Text, schema.NormalizedText],
            form => Assert.Equal(schema.NormalizedText, Protos.Parse(form).NormalizedText));
    }

    [Fact]
    public void A_descriptor_of_protoc_comes_back_from_its_text()
    {
        FileDescriptorProto original = StructReflection.Descriptor.ToProto();
        string text = Protos.Parse(original.ToByteString().ToBase64()).Text;

        var again = FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(Protos.Parse(text).TextIn("serialized")!));

        Assert.Contains("map<string, .google.protobuf.Value> fields = 1;", text);
        again.Name = original.Name;
        Assert.Equal(original, again);
    }

    [Fact]
    public void A_field_of_a_descriptor_has_a_json_name_only_if_its_schema_has_one()
    {
        var schema = Protos.Parse(Protos.Proto3 + "message Tide { int32 sea_level = 1; int32 at_noon = 2 [json_name = 'noon']; }");

        var file = FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(schema.TextIn("serialized")!));

        Assert.Equal([null, "noon"], file.MessageType[0].Field.Select(static one => one.HasJsonName ? one.JsonName : null));
    }

    [Fact]
    public void Messages_keep_their_indexes_among_maps_in_every_form()
    {
        var schema = Protos.Parse(Protos.Proto3 + "message Z {} message A { message B {} map<int32, B> m = 1; message C {} }");

        Assert.Equal(["Z", "A", "A.B", "A.C"], schema.RecordNames);
        Assert.All([schema.TextIn("serialized")!, schema.Text, schema.NormalizedText], form =>
            Assert.Equal([[1, 0], [1, 2]], new[] { "A.B", "A.C" }.Select(Protos.Parse(form).MessagePathOf)));
    }

    [Fact]
    public void A_type_of_an_indirect_import_is_seen_only_if_that_is_public()
    {
        const string Text = Protos.Proto3 + "import 'b.proto'; message A { C c = 1; }";
        var inner = new NamedText("c.proto", Protos.Parse(Protos.Proto3 + "message C { bool on = 1; }").TextIn("serialized")!);

        Assert.Equal("""{"c":{"on":true}}""", Protos.Parse(Text, inner, new("b.proto", "import public 'c.proto';")).ToJson([10, 2, 8, 1]));
        Assert.Contains("Import 'c.proto'", Refusal(Text, inner, new("b.proto", "import 'c.proto';")));
    }

    [Fact]
    public void Every_built_in_file_can_be_imported()
    {
        using var texts = new StreamReader(typeof(ParsedSchema).Assembly.GetManifestResourceStream("built-in-files.txt")!);
        string[] paths =
            [.. texts.ReadToEnd().Split("// file ").Skip(1).Select(section => section.Split()[0]), "google/protobuf/api.proto"];

        Assert.Contains("google/type/phone_number.proto", paths);
        Assert.All(paths, path => Assert.Contains(path, Protos.Parse($"import '{path}';").Text));
    }

    [Theory]
    [InlineData("message A {\n int32 a = 1 }", "Line 2, column 14: expected ';', but found '}'")]
    [InlineData("message A { B b = 1; }", "The type 'B' of 'A.b' is unknown")]
    [InlineData("message A { A a = 1; A b = 1; }", "'A.b' has the number 1")]
    [InlineData("message A { A a = 0; }", "a number from 1 to 536870911")]
    [InlineData("message A {} enum A { X = 0; }", "'A' is declared twice")]
    [InlineData("message A { map<float, A> a = 1; }", "key of a map")]
    [InlineData("/* message", "this comment has no end")]
    public void A_wrong_schema_is_refused_with_the_place(string text, string message) =>
        Assert.Contains(message, Refusal(Protos.Proto3 + text));

    [Theory]
    [InlineData("import 'other.proto';", "The import 'other.proto' is unknown")]
    [InlineData("message A { int32 a = 1; }", "'A.a' must be optional")]
    [InlineData("message A { optional int32 a = 1 [default = 'x']; }", "'A.a' has a default")]
    [InlineData("message A { reserved 1, 2 to 9, 3; optional A a = 5; }", "'A.a' has the reserved number 5")]
    [InlineData("enum E { A = 0; B = 0; }", "allow_alias")]
    [InlineData(Protos.Proto3 + "enum E { A = 1; }", "the value 0")]
    [InlineData(Protos.Proto3 + "message A { required A a = 1; }", "only proto2")]
    public void A_stored_schema_may_break_rules_that_a_new_one_must_follow(string text, string message)
    {
        Assert.Contains(message, Refusal(text));
        Assert.NotEmpty(SchemaParser.Parse(SchemaLanguage.Protobuf, text, []).NormalizedText);
    }

    [Theory]
    [InlineData("", "message A {", "100 levels")]
    [InlineData("option (a) = ", "{ a ", "100 levels")]
    [InlineData("option (a) = ", "[", "100 levels")]
    [InlineData("option a", ".a", "100 levels")]
    [InlineData("package a", ".a", "1,024 characters")]
    [InlineData("", "CwsL", "100 levels")]
    public void A_schema_beyond_a_limit_is_refused_with_that_limit(string head, string repeated, string limit) =>
        Assert.Contains(limit, Refusal(head + Protos.Repeat(repeated, 50_000)));

    [Fact]
    public void Imports_may_be_neither_circular_nor_endless()
    {
        Assert.Contains("circular", Refusal("import 'a';", new("a", "import 'b';"), new("b", "import 'a';")));
        NamedText[] chain = [.. Enumerable.Range(0, 5000).Select(i => new NamedText($"{i}", $"import '{i + 1}';"))];
        Assert.Contains("100 levels", Refusal("import '0';", chain));
    }

    [Fact]
    public void A_name_in_a_descriptor_cannot_add_to_the_text()
    {
        var file = new FileDescriptorProto { MessageType = { new DescriptorProto { Name = "A {} message B" } } };
        Assert.Contains("invalid name", Refusal(file.ToByteString().ToBase64()));
    }

    [Theory]
    [InlineData("message A{}", 80_000, 120)]
    [InlineData("IgAiACIA", 120_000, 50)] // three empty messages of a descriptor
    public void Too_many_declarations_are_refused_before_they_fill_the_memory(string repeated, int count, long mebibytes)
    {
        string text = Protos.Repeat(repeated, count);
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Contains("2,000,000 steps", Refusal(text));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, mebibytes << 20);
    }

    [Fact]
    public void The_decimal_is_also_found_where_the_clients_for_Python_and_JavaScript_have_it() => Assert.Equal(
        """{"d":{"scale":2}}""",
        Protos.Parse("import 'confluent/types/decimal.proto'; message A { optional confluent.type.Decimal d = 1; }")
            .ToJson([10, 2, 24, 2]));

    [Fact]
    public void A_reference_that_nothing_imports_stands_for_an_unknown_import()
    {
        NamedText[] references =
        [
            new("C", "message C { optional bool on = 1; }"),
            new("B", "import 'c.proto'; message B { optional C c = 1; }"),
        ];
        ParsedSchema schema = Protos.Parse("import 'b.proto'; message A { optional B b = 1; }", references);

        Assert.Equal("""{"b":{"c":{"on":true}}}""", schema.ToJson([10, 4, 10, 2, 8, 1]));
        Assert.Contains("The import 'd.proto' is unknown", Refusal("import 'd.proto'; import 'B';", references));
    }

    [Theory]
    [InlineData("enum E { C = 2; B = 0; A = -1; }", "A = -1;\n  B = 0;\n  C = 2;")]
    [InlineData(Protos.Proto3 + "enum E { B = 0; C = 2; A = -1; }", "B = 0;\n  A = -1;\n  C = 2;")]
    public void Normalizing_sorts_an_enum_as_far_as_its_syntax_allows(string text, string values) =>
        Assert.Contains(values, Protos.Parse(text).NormalizedText);

    private static string Refusal(string text, params NamedText[] references) =>
        Assert.Throws<SchemaException>(() => Protos.Parse(text, references)).Message;
}
