import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Schedules and cancels records. Arguments: servers, topic, id. Each line of the input has a due time or "cancel", and then keys.
 * The program answers each line with "done", or with the reason of a failure.
 */
public class Scheduler {
    public static void main(String[] words) throws IOException, InterruptedException {
        Map<String, Object> settings = Map.of("bootstrap.servers", words[0]);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
             var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] fields = line.split(" ");
                List<Future<RecordMetadata>> sent = new ArrayList<>();
                for (int i = 1; i < fields.length; i++) sent.add(producer.send(create(words[1], fields[i], words[2], fields[0])));
                System.out.println(await(sent));
            }
        }
    }

    private static ProducerRecord<String, String> create(String topic, String key, String id, String due) {
        boolean cancels = due.equals("cancel");
        var record = new ProducerRecord<>(topic, key, cancels ? null : due);
        record.headers().add(cancels ? "sluice-schedule-cancel" : "sluice-schedule-id", id.getBytes(StandardCharsets.UTF_8));
        if (!cancels) record.headers().add("sluice-deliver-at", due.getBytes(StandardCharsets.UTF_8));
        return record;
    }

    private static String await(List<Future<RecordMetadata>> sent) throws InterruptedException {
        try {
            for (var one : sent) one.get();
            return "done";
        } catch (ExecutionException failure) {
            return failure.getCause().toString();
        }
    }
}
