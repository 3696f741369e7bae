// For AvroCampaign. Each line of the given file has a reader's schema, a writer's schema and a payload in hex, with tabs between.
// The answer has Apache Avro's prints of both, its verdict, and the payload in its JSON encoding.
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.HexFormat;
import org.apache.avro.*;
import org.apache.avro.generic.*;
import org.apache.avro.io.*;

public class AvroJudge {
    public static void main(String[] args) throws IOException {
        var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        for (String line : Files.readAllLines(Path.of(args[0]))) {
            String[] parts = line.split("\t", -1);
            Schema reader = new Schema.Parser().parse(parts[0]), writer = new Schema.Parser().parse(parts[1]);
            var verdict = SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType();
            out.println(reader + "\t" + writer + "\t" + verdict + "\t" + toJson(writer, HexFormat.of().parseHex(parts[2])));
        }
    }

    static String toJson(Schema schema, byte[] payload) {
        try {
            Object value = new GenericDatumReader<>(schema).read(null, DecoderFactory.get().binaryDecoder(payload, null));
            var json = new ByteArrayOutputStream();
            var encoder = EncoderFactory.get().jsonEncoder(schema, json);
            new GenericDatumWriter<>(schema).write(value, encoder);
            encoder.flush();
            return json.toString(StandardCharsets.UTF_8);
        } catch (IOException | RuntimeException e) {
            return "";
        }
    }
}
