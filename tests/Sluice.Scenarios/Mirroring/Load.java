import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.StringSerializer;

/** Load SERVERS FROM TO: writes these committed records and some aborted ones, prints a line at three quarters, and moves groups. */
public class Load {
    static final List<String> TOPICS = List.of("plain", "trimmed", "transactional", "compacted");
    static final int GROUPS = 6;

    public static void main(String[] words) throws Exception {
        int from = Integer.parseInt(words[1]), to = Integer.parseInt(words[2]);
        int size = Math.max(1, (to - from) / 16);
        Random random = new Random(from);
        Map<String, Object> settings = new HashMap<>(Map.of(
            "bootstrap.servers", words[0], "max.block.ms", 300_000, "delivery.timeout.ms", 300_000, "transaction.timeout.ms", 300_000,
            "compression.type", random.nextInt(1000) % 2 == 0 ? "none" : "gzip", "linger.ms", 50, "batch.size", 100_000));
        var plain = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        settings.put("transactional.id", "load");
        var transactional = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        transactional.initTransactions();
        for (int step = from; step < to; step += size) {
            if ((step - from) / size == (to - from) * 3 / 4 / size) System.out.println("three quarters");
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            if (random.nextInt(4) == 0) {
                transactional.beginTransaction();
                transactional.send(create("transactional", -step, random)).get();
                transactional.abortTransaction();
            }
            transactional.beginTransaction();
            for (int i = step; i < Math.min(to, step + size); i++) {
                String topic = TOPICS.get(i % 10 == 0 ? 3 : i % 3);
                sent.add((topic.equals("transactional") ? transactional : plain).send(create(topic, i, random)));
            }
            transactional.commitTransaction();
            for (var one : sent) one.get();
        }
        moveGroups(words[0], random);
    }

    static ProducerRecord<String, String> create(String topic, int number, Random random) {
        String key = topic.equals("compacted") || number % 7 != 0 ? "key-" + random.nextInt(3000) : null;
        String value = number % 11 == 0 ? null : number + "x".repeat(random.nextInt(150));
        var record = new ProducerRecord<>(topic, null, System.currentTimeMillis() - random.nextInt(1000), key, value);
        record.headers().add("number", Integer.toString(number).getBytes()).add("nothing", null);
        return record;
    }

    static Map<TopicPartition, Long> list(Admin admin, OffsetSpec which) throws Exception {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        for (String topic : TOPICS) for (int i = 0; i < 3; i++) asked.put(new TopicPartition(topic, i), which);
        Map<TopicPartition, Long> found = new TreeMap<>(Comparator.comparing(TopicPartition::toString));
        admin.listOffsets(asked).all().get().forEach((partition, one) -> found.put(partition, one.offset()));
        return found;
    }

    /** The first group is at the end. Each further one may be further back, also in what both clusters have in common. */
    static void moveGroups(String servers, Random random) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers, "default.api.timeout.ms", 300_000))) {
            var ends = list(admin, OffsetSpec.latest());
            for (int group = 0; group < GROUPS; group++) {
                Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
                for (var end : ends.entrySet()) {
                    long offset = end.getValue() - random.nextLong(1 + end.getValue() * group / 10);
                    positions.put(end.getKey(), new OffsetAndMetadata(offset, "at " + offset));
                }
                admin.alterConsumerGroupOffsets("group-" + group, positions).all().get();
            }
        }
    }
}
