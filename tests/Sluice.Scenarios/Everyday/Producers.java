import java.io.*;
import java.nio.ByteBuffer;
import java.util.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Producers SERVERS TIMEOUT: sends a record for each line "PRODUCER TOPIC PARTITION ID BYTES", and prints what became of it. */
public class Producers {
    public static void main(String[] words) throws Exception {
        Map<String, Producer<byte[], byte[]>> producers = new HashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            String[] fields = line.split(" ");
            int id = Integer.parseInt(fields[3]);
            byte[] value = ByteBuffer.allocate(Integer.parseInt(fields[4])).putInt(id).array();
            var producer = producers.computeIfAbsent(fields[0], number -> create(number, words[0], words[1]));
            producer.send(new ProducerRecord<>(fields[1], Integer.parseInt(fields[2]), null, value), (written, failure) -> {
                if (failure == null) System.out.println("acknowledged " + id + " " + written.offset());
                else System.out.println("producer " + fields[0] + ": " + failure);
            });
        }
    }

    static Producer<byte[], byte[]> create(String number, String servers, String timeout) {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", servers, "client.id", "producer-" + number, "enable.idempotence", true,
            "delivery.timeout.ms", timeout, "max.block.ms", timeout);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }
}
