import java.io.FileReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.*;

/**
 * Payments SETTINGS SERVERS TOPIC GROUP PREFIX PAUSE-MS: writes PREFIX0, PREFIX1 and so on, and reads the topic in a group, until it is
 * killed. It prints "acknowledged RECORD", "failed RECORD REASON" and "read RECORD".
 */
public class Payments {
    public static void main(String[] words) throws Exception {
        Properties settings = new Properties();
        settings.load(new FileReader(words[0]));
        settings.putAll(Map.of("bootstrap.servers", words[1], "delivery.timeout.ms", "600000", "max.block.ms", "600000"));
        settings.putAll(Map.of("group.id", words[3], "auto.offset.reset", "earliest"));
        new Thread(() -> consume(settings, words[2])).start();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (long number = 0; ; number++) {
                String record = words[4] + number;
                producer.send(new ProducerRecord<>(words[2], record, record), (written, failure) ->
                    System.out.println(failure == null ? "acknowledged " + record : "failed " + record + " " + failure));
                Thread.sleep(Long.parseLong(words[5]));
            }
        }
    }

    static void consume(Properties settings, String topic) {
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (true) {
                try {
                    for (var read : consumer.poll(Duration.ofSeconds(1))) System.out.println("read " + read.value());
                } catch (KafkaException failure) {
                    System.out.println("the consumer says " + failure + ", " + failure.getCause());
                    LockSupport.parkNanos(1_000_000_000);
                }
            }
        }
    }
}
