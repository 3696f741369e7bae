import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.serialization.*;

/** Does with Java's client what LoginMatrixTests describes: Logins FILE... Each file has the settings of one login. */
public class Logins {
    private static final String TOPIC = "logins";
    private static final int PARTITIONS = 3;

    public static void main(String[] files) throws Exception {
        for (String file : files) {
            var settings = new Properties();
            try (var text = Files.newBufferedReader(Path.of(file))) {
                settings.load(text);
            }
            String name = Path.of(file).getFileName().toString();
            System.out.println(name + " " + run("java." + name, settings));
        }
    }

    private static String run(String id, Properties settings) {
        settings.putAll(Map.of("group.id", id, "auto.offset.reset", "earliest", "fetch.max.wait.ms", "10", "max.block.ms", "300000"));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < PARTITIONS; partition++)
                producer.send(new ProducerRecord<>(TOPIC, partition, null, id)).get();
        } catch (Exception failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause())
                if (cause instanceof AuthenticationException) return "refused";
            return failure + " " + failure.getCause();
        }
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            for (int found = 0; found < PARTITIONS; )
                for (var record : consumer.poll(Duration.ofSeconds(1))) found += record.value().equals(id) ? 1 : 0;
        }
        return "ok";
    }
}
