import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Comparison SOURCE TARGET kept|translated: fails unless consumers and groups find the same on both clusters. */
public class Comparison {
    record Entry(long offset, String content) {}

    public static void main(String[] words) throws Exception {
        boolean isKept = words[2].equals("kept");
        Admin source = Admin.create(Map.of("bootstrap.servers", words[0])), target = Admin.create(Map.of("bootstrap.servers", words[1]));
        var ends = Load.list(source, OffsetSpec.latest());
        var targetEnds = Load.list(target, OffsetSpec.latest());
        check(!isKept || ends.equals(targetEnds), "ends");
        check(Load.list(source, OffsetSpec.earliest()).equals(Load.list(target, OffsetSpec.earliest())), "starts");
        long records = 0;
        for (TopicPartition partition : ends.keySet()) {
            List<Entry> originals = read(words[0], partition, ends.get(partition));
            List<Entry> copies = read(words[1], partition, targetEnds.get(partition));
            boolean hasSameOffsets = isKept || List.of("plain", "trimmed").contains(partition.topic());
            check(originals.size() == copies.size(), partition + " has " + originals.size() + " and " + copies.size() + " records");
            for (int i = 0; i < copies.size(); i++) {
                Entry one = originals.get(i), other = copies.get(i);
                if (!one.content.equals(other.content) || hasSameOffsets && one.offset != other.offset) check(false, one + " and " + other);
            }
            for (int i = 0; i < Load.GROUPS; i++) {
                OffsetAndMetadata one = find(source, i, partition), other = find(target, i, partition);
                long done = countBefore(originals, one.offset()), doneThere = countBefore(copies, other.offset());
                boolean isRight = hasSameOffsets ? one.offset() == other.offset()
                    : partition.topic().equals("compacted") ? doneThere <= done : doneThere == done;
                check(isRight && one.metadata().equals(other.metadata()), "group " + i + " in " + partition + ": " + one + " and " + other);
            }
            records += copies.size();
        }
        System.out.println(records + " records and " + Load.GROUPS * ends.size() + " positions are equal; offsets are " + words[2]);
    }

    static void check(boolean isEqual, String what) {
        if (!isEqual) throw new IllegalStateException("The clusters differ: " + what);
    }

    static long countBefore(List<Entry> entries, long offset) {
        return entries.stream().filter(one -> one.offset < offset).count();
    }

    static OffsetAndMetadata find(Admin admin, int group, TopicPartition partition) throws Exception {
        return admin.listConsumerGroupOffsets("group-" + group).partitionsToOffsetAndMetadata().get().get(partition);
    }

    /** Each cluster compacts when it likes, so only the last record of each key counts in a compacted topic. */
    static List<Entry> read(String servers, TopicPartition partition, long end) {
        Map<String, Object> settings = Map.of("bootstrap.servers", servers, "isolation.level", "read_committed", "fetch.max.wait.ms", 20);
        Map<Object, Entry> entries = new LinkedHashMap<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            while (consumer.position(partition) < end) {
                for (var one : consumer.poll(Duration.ofMillis(100))) {
                    Object id = partition.topic().equals("compacted") ? one.key() : one.offset();
                    String content = one.timestampType() + " " + one.timestamp() + " " + one.key() + " " + one.value();
                    for (var header : one.headers()) content += " " + header.key() + Arrays.toString(header.value());
                    entries.remove(id);
                    entries.put(id, new Entry(one.offset(), content));
                }
            }
        }
        return new ArrayList<>(entries.values());
    }
}
