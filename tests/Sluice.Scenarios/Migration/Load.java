import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

/**
 * The applications of a cluster that moves. The records of each partition are numbered from 0, so everybody knows which one must come next.
 * Arguments: a file of settings, and "share" if the cluster has share groups. When the file is deleted, the applications finish. The first
 * broken promise ends the process with code 1.
 */
public class Load {
    static final int PARTITIONS = 6;
    static final Duration POLL = Duration.ofMillis(500);
    static final Properties shared = new Properties();
    static final AtomicLongArray sent = new AtomicLongArray(PARTITIONS);
    static final AtomicLong commits = new AtomicLong(), aborts = new AtomicLong();
    static Path file;

    interface Work { void run() throws Exception; }

    /** How far an application has come in each partition, and how long records have needed to get there. */
    static class Progress {
        final String name;
        final long[] committed = new long[PARTITIONS], newest = new long[PARTITIONS];
        final BitSet[] seen = IntStream.range(0, PARTITIONS).mapToObj(i -> new BitSet()).toArray(BitSet[]::new);
        long delay, repeated;

        Progress(String name) { this.name = name; }

        synchronized void see(int partition, long number, long createdAt) {
            if (seen[partition].get((int) number)) repeated++;
            else delay = Math.max(delay, System.currentTimeMillis() - createdAt);
            seen[partition].set((int) number);
            newest[partition] = Math.max(newest[partition], createdAt);
        }

        /** A record may come again only if its offset was not committed. */
        synchronized void seeInOrder(int partition, long number, long createdAt) {
            long next = seen[partition].length();
            require(number >= committed[partition] && number <= next, name + ": " + number + " instead of " + next + " in " + partition);
            see(partition, number, createdAt);
        }

        synchronized void seeOnce(int partition, long number, long createdAt) {
            seeInOrder(partition, number, createdAt);
            commit(partition, number + 1);
        }

        synchronized void commit(int partition, long offset) { committed[partition] = Math.max(committed[partition], offset); }

        synchronized boolean hasAll() { return IntStream.range(0, PARTITIONS).allMatch(i -> seen[i].cardinality() == sent.get(i)); }

        synchronized void report() {
            System.out.println("progress " + name + " " + delay + " " + Arrays.stream(newest).min().getAsLong());
            delay = 0;
        }
    }

    public static void main(String[] words) throws Exception {
        shared.load(Files.newBufferedReader(file = Path.of(words[0])));
        Progress acks = new Progress("producer"), copies = new Progress("transactions"), queue = new Progress("share");
        Progress classic = new Progress("classic"), newer = new Progress("consumer");
        Thread writer = start(() -> write(acks));
        for (Progress group : List.of(classic, classic, newer, newer)) start(() -> consume(group));
        start(Load::copy);
        start(() -> read("load-copies", copies));
        List<Progress> all = new ArrayList<>(List.of(acks, classic, newer, copies));
        if (words[1].equals("share")) {
            all.add(queue);
            start(() -> share(queue));
        }
        while (writer.isAlive()) {
            all.forEach(Progress::report);
            Thread.sleep(200);
        }

        // What was read once must still be there in the end.
        for (String topic : List.of("load-records", "load-copies")) {
            Progress audit = new Progress(topic);
            all.add(audit);
            start(() -> read(topic, audit));
        }
        for (Progress one : all) {
            for (int tries = 0; !one.hasAll(); Thread.sleep(100)) require(++tries < 1200, one.name + " has not got all records");
        }
        System.out.printf(
            "%,d records are stored and copied once each, in %,d transactions; %,d more were aborted. Delivered again: %d in the classic "
            + "group, %d in the consumer group, %d in the share group.%n",
            sent.get(0) * PARTITIONS, commits.get(), aborts.get(), classic.repeated, newer.repeated, queue.repeated);
        System.exit(0);
    }

    static void write(Progress acks) throws Exception {
        try (var producer = producer(Map.of("enable.idempotence", true))) {
            for (; Files.exists(file); Thread.sleep(250)) {
                for (int i = 0; i < 20 * PARTITIONS; i++) {
                    long number = sent.getAndIncrement(i % PARTITIONS), now = System.currentTimeMillis();
                    producer.send(new ProducerRecord<>("load-records", i % PARTITIONS, now, null, number), (stored, failure) -> {
                        require(failure == null, "record " + number + " has failed: " + failure);
                        require(stored.offset() == number, "record " + number + " is stored at " + stored);
                        acks.see(stored.partition(), number, now);
                    });
                }
            }
        }
    }

    static void consume(Progress group) throws Exception {
        var consumer = consumer(Map.of("group.id", "load-" + group.name, "group.protocol", group.name));
        consumer.subscribe(List.of("load-records"), new Membership(group.name));
        for (; ; Thread.sleep(250)) {
            var records = consumer.poll(POLL);
            for (var record : records) group.seeInOrder(record.partition(), record.value(), record.timestamp());
            try {
                consumer.commitSync(records.nextOffsets());
                records.nextOffsets().forEach((partition, next) -> group.commit(partition.partition(), next.offset()));
            } catch (CommitFailedException | org.apache.kafka.common.errors.RebalanceInProgressException failure) {
                System.err.println(group.name + " could not commit: " + failure);
            }
        }
    }

    static void share(Progress queue) throws Exception {
        var consumer = new KafkaShareConsumer<>(with(Map.of("group.id", "load-share")), new LongDeserializer(), new LongDeserializer());
        consumer.subscribe(List.of("load-records"));
        for (; ; Thread.sleep(250)) {
            for (var record : consumer.poll(POLL)) queue.see(record.partition(), record.value(), record.timestamp());
        }
    }

    static void copy() throws Exception {
        var consumer = consumer(Map.of("group.id", "load-copier", "group.protocol", "consumer"));
        var producer = producer(Map.of("transactional.id", "load-copier"));
        producer.initTransactions();
        consumer.subscribe(List.of("load-records"), new Membership("the copier"));
        for (int count = 0; ; ) {
            var records = consumer.poll(POLL);
            if (records.isEmpty()) continue;
            producer.beginTransaction();
            try {
                for (var one : records)
                    producer.send(new ProducerRecord<>("load-copies", one.partition(), one.timestamp(), null, one.value()));
                producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                Thread.sleep(200); // So a transaction is nearly always open when a node stops.
                if (++count % 10 != 0) {
                    producer.commitTransaction();
                    commits.incrementAndGet();
                    continue;
                }
            } catch (KafkaException failure) {
                System.err.println("the copier aborts: " + failure + ", " + failure.getCause());
            }
            producer.abortTransaction();
            aborts.incrementAndGet();

            // The offsets come from the coordinator, so that a wrong one shows in the copy.
            consumer.committed(consumer.assignment()).forEach((partition, at) -> consumer.seek(partition, at == null ? 0 : at.offset()));
        }
    }

    static void read(String topic, Progress progress) {
        var consumer = consumer(Map.of("isolation.level", "read_committed"));
        consumer.assign(IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList());
        while (true) {
            for (var record : consumer.poll(POLL)) progress.seeOnce(record.partition(), record.value(), record.timestamp());
        }
    }

    /** A coordinator of the other kind must know the members of its predecessor. */
    record Membership(String name) implements ConsumerRebalanceListener {
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) { }

        public void onPartitionsRevoked(Collection<TopicPartition> partitions) { System.err.println(name + " gives up " + partitions); }

        public void onPartitionsLost(Collection<TopicPartition> partitions) { require(false, name + " was removed from its group"); }
    }

    static KafkaProducer<Long, Long> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(with(settings), new LongSerializer(), new LongSerializer());
    }

    static KafkaConsumer<Long, Long> consumer(Map<String, Object> settings) {
        Properties all = with(settings);
        all.putAll(Map.of("enable.auto.commit", false, "auto.offset.reset", "earliest", "max.poll.records", 100_000));
        return new KafkaConsumer<>(all, new LongDeserializer(), new LongDeserializer());
    }

    static Properties with(Map<String, Object> settings) {
        Properties all = (Properties) shared.clone();
        all.putAll(settings);
        return all;
    }

    static Thread start(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (Throwable failure) {
                require(false, failure + ", " + failure.getCause());
            }
        });
        thread.start();
        return thread;
    }

    static void require(boolean condition, String problem) {
        if (condition) return;
        System.err.println(problem);
        Runtime.getRuntime().halt(1);
    }
}
