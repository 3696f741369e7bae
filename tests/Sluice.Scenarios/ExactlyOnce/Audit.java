import java.time.Duration;
import java.util.*;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Checks what the stages have written. With the servers as its only argument, it follows the last topic and prints how many records it has
 * seen. With the number of records too, it checks everything once.
 */
public class Audit {
    static final int PARTITIONS = 6;

    /** Records whose numbers differ by a multiple of this take the same way through all topics, so they must keep their order. */
    static final int WAYS = PARTITIONS * PARTITIONS * PARTITIONS;

    static String servers;

    public static void main(String[] words) throws Exception {
        servers = words[0];
        if (words.length == 1) read(2, true, true);
        int records = Integer.parseInt(words[1]);
        try (var admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            for (int tries = 0; !findOpen(admin).isEmpty(); tries++) {
                if (tries == 120) throw new AssertionError("transactions hang: " + findOpen(admin));
                Thread.sleep(500);
            }
        }
        for (int stage = 1; stage <= 2; stage++) {
            int committed = read(stage, true, false), aborted = read(stage, false, false) - committed;
            System.out.println("stage " + stage + ": " + committed + " records committed, each once and in order; " + aborted + " aborted");
            if (committed != records) throw new AssertionError(records + " records were expected");
            if (aborted == 0) throw new AssertionError("nothing was aborted, so the run was too short to prove anything");
        }
        System.out.println("No transaction is open, neither in a coordinator nor in a partition.");
    }

    static int partitionOf(int number, int stage) {
        return number / (stage == 1 ? PARTITIONS : PARTITIONS * PARTITIONS) % PARTITIONS;
    }

    static List<String> findOpen(Admin admin) throws Exception {
        List<String> open = new ArrayList<>();
        var ended = Set.of(TransactionState.EMPTY, TransactionState.COMPLETE_ABORT, TransactionState.COMPLETE_COMMIT);
        for (var one : admin.listTransactions().all().get()) if (!ended.contains(one.state())) open.add(one.toString());
        List<TopicPartition> partitions = new ArrayList<>();
        for (var topic : admin.describeTopics(List.of("records-1", "records-2", "__consumer_offsets")).allTopicNames().get().values())
            for (var one : topic.partitions()) partitions.add(new TopicPartition(topic.name(), one.partition()));
        admin.describeProducers(partitions).all().get().forEach((partition, state) -> {
            for (var one : state.activeProducers()) if (one.currentTransactionStartOffset().isPresent()) open.add(partition + " " + one);
        });
        return open;
    }

    static int read(int stage, boolean isCommitted, boolean follows) {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", servers, "isolation.level", isCommitted ? "read_committed" : "read_uncommitted",
            "auto.offset.reset", "none", "max.poll.records", 10_000);
        var partitions = IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition("records-" + stage, i)).toList();
        int[] next = IntStream.range(0, WAYS).toArray();
        int count = 0;
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            for (var partition : partitions) consumer.seek(partition, 0);
            var ends = consumer.endOffsets(partitions);
            while (follows || partitions.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    count++;
                    if (isCommitted) check(record, stage, next);
                }
                if (follows) System.out.println(count);
            }
        }
        return count;
    }

    static void check(ConsumerRecord<String, String> record, int stage, int[] next) {
        int number = Integer.parseInt(record.key()), expected = next[number % WAYS];
        if (number < expected) throw new AssertionError("a record is there twice: " + record);
        if (number > expected) throw new AssertionError("record " + expected + " is missing before " + record);
        if (record.partition() != partitionOf(number, stage) || !record.value().equals(number + (stage == 1 ? ">1" : ">1>2")))
            throw new AssertionError("a record was changed: " + record);
        next[number % WAYS] += WAYS;
    }
}
