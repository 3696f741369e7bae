import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reader PREFIX PARTITIONS PER-TOPIC [SETTING=VALUE ...]: reads all partitions from offset 0, and prints a line for each record. */
public class Reader {
    public static void main(String[] words) {
        int count = Integer.parseInt(words[1]), perTopic = Integer.parseInt(words[2]);
        Map<String, Object> settings = new HashMap<>();
        for (int i = 3; i < words.length; i++) settings.put(words[i].split("=")[0], words[i].split("=")[1]);
        List<TopicPartition> partitions = new ArrayList<>();
        for (int i = 0; i < count; i++) partitions.add(new TopicPartition(words[0] + i / perTopic, i % perTopic));
        var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(partitions);
        for (TopicPartition partition : partitions) consumer.seek(partition, 0);
        while (!System.out.checkError()) {
            StringBuilder lines = new StringBuilder();
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                lines.append("read ").append(record.topic()).append(' ').append(record.partition()).append(' ').append(record.offset());
                lines.append(' ').append(ByteBuffer.wrap(record.value()).getInt()).append(' ').append(record.value().length).append('\n');
            }
            System.out.print(lines);
        }
    }
}
