import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * An instance of Kafka Streams: Counter BOOTSTRAP STATE_DIRECTORY GROUP_PROTOCOL. It groups numbers by their last two digits, which needs
 * a repartition, and counts them in a store with a changelog. For each number it writes "COUNT NUMBER".
 * An error that Streams can't handle ends it.
 */
public class Counter {
    public static void main(String[] arguments) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("numbers")
            .groupBy((key, number) -> String.valueOf(Integer.parseInt(number) % 100))
            .aggregate(
                () -> "0",
                (key, number, last) -> (Integer.parseInt(last.split(" ")[0]) + 1) + " " + number,
                Materialized.as(Stores.inMemoryKeyValueStore("store")))
            .toStream()
            .to("counts");

        var settings = new Properties();
        settings.put("application.id", "counter");
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("state.dir", arguments[1]);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("group.protocol", arguments[2]);
        if (arguments[2].equals("classic")) {
            settings.put("session.timeout.ms", "6000");
            settings.put("heartbeat.interval.ms", "1000");
        }

        // An instance gets tasks as soon as it has joined, however long the changelog is.
        settings.put("acceptable.recovery.lag", Long.MAX_VALUE);

        // The cache would merge results.
        settings.put("statestore.cache.max.bytes", "0");

        // Most of the time a transaction is open and has written records, so that a fault leaves something to abort.
        settings.put("commit.interval.ms", "500");
        settings.put("linger.ms", "20");

        var streams = new KafkaStreams(builder.build(), settings);
        streams.setUncaughtExceptionHandler(error -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
            return null;
        });
        streams.setStateListener((state, before) -> System.out.println(state));
        streams.start();
    }
}
