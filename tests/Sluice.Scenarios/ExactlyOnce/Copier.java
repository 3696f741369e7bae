import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

/** Copies records to the next topic in transactions, like SluiceCopier.cs. Arguments: servers, stage, transactional id. */
public class Copier implements ConsumerRebalanceListener {
    public static void main(String[] words) {
        int stage = Integer.parseInt(words[1]);
        Map<String, Object> reading = new HashMap<>(Map.of(
            "bootstrap.servers", words[0], "group.id", "stage-" + stage, "isolation.level", "read_committed",
            "enable.auto.commit", false, "auto.offset.reset", "earliest", "max.poll.records", 250));
        reading.putAll(
            stage == 1 ? Map.of("session.timeout.ms", 3000, "heartbeat.interval.ms", 500) : Map.of("group.protocol", "consumer"));
        Map<String, Object> writing = Map.of("bootstrap.servers", words[0], "transactional.id", words[2], "transaction.timeout.ms", 6000);
        var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
        var producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        consumer.subscribe(List.of("records-" + (stage - 1)), new Copier());
        int count = 0;
        while (true) {
            var records = consumer.poll(Duration.ofSeconds(1));
            if (records.isEmpty()) continue;
            producer.beginTransaction();
            try {
                for (var record : records) {
                    int partition = Audit.partitionOf(Integer.parseInt(record.key()), stage);
                    producer.send(new ProducerRecord<>("records-" + stage, partition, record.key(), record.value() + ">" + stage));
                }
                producer.flush();
                System.out.println("open");
                producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                // The first transaction is among those that are aborted, because the audit needs aborted records also in a short run.
                if (count++ % 40 != 0) {
                    producer.commitTransaction();
                    continue;
                }
            } catch (KafkaException failure) {
                System.err.println("aborts: " + failure + ", " + failure.getCause());
            }
            // This ends the process if the producer is fenced, or if it does not know whether it has committed.
            producer.abortTransaction();
            for (var partition : records.partitions()) consumer.seek(partition, records.records(partition).get(0).offset());
        }
    }

    // With a listener, the consumer gives up partitions only in poll(), which is between two transactions.
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) { }

    public void onPartitionsAssigned(Collection<TopicPartition> partitions) { }
}
