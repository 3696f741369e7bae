import java.io.IOException;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.WindowedSerdes;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers;

/** The workloads with Kafka Streams. Arguments and times are those of Job.cs. */
public final class JavaWorker {
    private JavaWorker() {
    }

    public static void main(String[] args) throws IOException {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", args[0]);
        settings.put("application.id", args[1]);
        settings.put("state.dir", args[5]);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        if (args[3].equals("memory")) settings.put("dsl.store.suppliers.class", InMemoryDslStoreSuppliers.class);
        if (args[4].equals("off")) settings.put("statestore.cache.max.bytes", 0);

        StreamsBuilder builder = new StreamsBuilder();
        Duration grace = Duration.ofSeconds(30);
        String output = args[1] + "-out";
        if (args[2].equals("count")) {
            builder.<String, String>stream("events").groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), grace)).count().toStream()
                .to(output, Produced.with(WindowedSerdes.timeWindowedSerdeFrom(String.class, 60_000), Serdes.Long()));
        } else {
            JoinWindows window = JoinWindows.ofTimeDifferenceAndGrace(Duration.ofSeconds(1), grace);
            builder.<String, String>stream("left")
                .join(builder.<String, String>stream("right"), (left, right) -> left + right, window).to(output);
        }

        try (KafkaStreams streams = new KafkaStreams(builder.build(), settings)) {
            streams.setUncaughtExceptionHandler(failure -> {
                failure.printStackTrace();
                Runtime.getRuntime().halt(1);
                return null;
            });
            streams.start();
            System.in.readAllBytes();
        }
    }
}
