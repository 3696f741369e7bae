import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Producers and consumer groups in the shape of the OpenMessaging Benchmark. Reads the commands of OpenMessagingClients.cs, one a line, and
 * answers each with "ok" and its result, or with an error. Each server has its own session, so one that fails doesn't affect the others.
 */
public class OpenMessaging {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    public static void main(String[] args) throws IOException {
        // Only answers may reach the standard output, where the clients would otherwise log.
        PrintStream answers = System.out;
        System.setOut(System.err);
        Map<String, Session> sessions = new HashMap<>();
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                String[] words = line.split("\t");
                String result = execute(sessions.computeIfAbsent(words[1], Session::new), words);
                if (words[0].equals("close")) sessions.remove(words[1]);
                answers.println("ok " + result);
            } catch (IOException | InterruptedException | RuntimeException error) {
                answers.println(error.toString().replace('\n', ' '));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static String execute(Session session, String[] words) throws IOException, InterruptedException {
        switch (words[0]) {
            case "open" -> session.open(Path.of(words[2]), number(words[3]), number(words[4]), number(words[5]), number(words[6]));
            case "fill" -> session.fillBacklog(words[2], number(words[3]));
            case "open-backlog" -> session.openBacklog(Path.of(words[2]), number(words[3]), number(words[4]), number(words[5]));
            case "drain" -> {
                return Long.toString(session.drainBacklog());
            }
            case "resume" -> session.setPaused(false);
            case "pause" -> session.setPaused(true);
            case "close" -> session.close();
            case "pace" -> {
                return session.pace(number(words[2]), number(words[3]));
            }
            case "saturate" -> {
                return session.saturate(number(words[2]), number(words[3]));
            }
            default -> throw new IllegalArgumentException(words[0]);
        }
        return "";
    }

    private static int number(String word) {
        return Integer.parseInt(word);
    }

    /** The content of the records. Each has a number, from which a consumer derives the key and the payload that it must have. */
    private static final class Content {
        private static final int VALUE_BYTES = 1024;
        private static final int HEADER_BYTES = 2 * Long.BYTES;
        private static final int PAYLOAD_BYTES = VALUE_BYTES - HEADER_BYTES;
        private static final int PAYLOAD_COUNT = 1 << 16;
        private static final byte[] PAYLOADS = new byte[PAYLOAD_COUNT + PAYLOAD_BYTES];

        static {
            new Random(1).nextBytes(PAYLOADS);
        }

        static ProducerRecord<byte[], byte[]> create(String topic, long number, long dueNanos) {
            var value = ByteBuffer.allocate(VALUE_BYTES).putLong(number).putLong(dueNanos).put(PAYLOADS, startOf(number), PAYLOAD_BYTES);
            return new ProducerRecord<>(topic, keyOf(number), value.array());
        }

        static long numberOf(byte[] value) {
            return ByteBuffer.wrap(value).getLong(0);
        }

        static long dueNanosOf(byte[] value) {
            return ByteBuffer.wrap(value).getLong(Long.BYTES);
        }

        static boolean isIntact(byte[] key, byte[] value) {
            if (value == null || value.length != VALUE_BYTES) return false;
            int start = startOf(numberOf(value));
            return Arrays.equals(key, keyOf(numberOf(value)))
                && Arrays.equals(value, HEADER_BYTES, VALUE_BYTES, PAYLOADS, start, start + PAYLOAD_BYTES);
        }

        private static byte[] keyOf(long number) {
            return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        }

        private static int startOf(long number) {
            return Math.floorMod(number, PAYLOAD_COUNT);
        }
    }

    /** Checks that one group gets each record once, unchanged, and in its producer's order. The producers take turns with the numbers. */
    private static final class Receipts {
        private final long[][] lastNumbers;
        private final AtomicLong count = new AtomicLong();
        private final AtomicLong numberSum = new AtomicLong();

        Receipts(int partitions, int producers) {
            lastNumbers = new long[partitions][producers];
        }

        /** Returns false for the record with which the load tool has tried the partition. */
        boolean check(ConsumerRecord<byte[], byte[]> record) {
            if (record.offset() == 0) return false;
            if (!Content.isIntact(record.key(), record.value())) throw new IllegalStateException(describe(record) + " was changed");
            long number = Content.numberOf(record.value());
            long[] lastOfProducers = lastNumbers[record.partition()];
            int producer = Math.floorMod(number, lastOfProducers.length);
            if (number <= lastOfProducers[producer]) throw new IllegalStateException(describe(record) + " is repeated or out of order");
            lastOfProducers[producer] = number;
            numberSum.addAndGet(number);
            return true;
        }

        /** The numbers begin at 1. */
        void expect(long records) {
            if (count.get() != records || numberSum.get() != records * (records + 1) / 2) {
                throw new IllegalStateException("a group got " + count + " records, which are not the " + records + " that were sent");
            }
        }

        private static String describe(ConsumerRecord<?, ?> record) {
            return "the record at offset " + record.offset() + " of " + record.topic() + "-" + record.partition();
        }
    }

    /** The latencies of one command. They begin when a record was due, so that a sender that is held up hides no waiting. */
    private static final class Latencies {
        private final long startNanos = System.nanoTime();

        // The upper half of an entry is the due time, and the lower half is the latency. Both are microseconds.
        private final LongStream.Builder entries = LongStream.builder();

        synchronized void add(long dueNanos) {
            entries.add(((dueNanos - startNanos) / 1000) << Integer.SIZE | (System.nanoTime() - dueNanos) / 1000);
        }

        /** Lists the latencies in the order in which their records were due. */
        synchronized String finish() {
            return entries.build().sorted().mapToObj(entry -> Integer.toString((int) entry)).collect(Collectors.joining(","));
        }
    }

    /** The clients of one server. The consumers stay in their groups between two runs, but don't fetch while the session is paused. */
    private static final class Session {
        private static final Duration POLL_TIME = Duration.ofMillis(500);
        private static final long TIMEOUT_NANOS = 120 * NANOS_PER_SECOND;
        private static final long CLOSE_MILLIS = 10_000;
        private static final long CHECK_NANOS = 500_000;

        private final String topic;
        private final Properties connection = new Properties();
        private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
        private final List<Receipts> groups = new ArrayList<>();
        private final List<Thread> members = new ArrayList<>();
        private final AtomicLong acknowledged = new AtomicLong();
        private volatile Latencies acknowledgements = new Latencies();
        private volatile Latencies deliveries = new Latencies();
        private volatile Throwable failure;
        private boolean isPaused;
        private boolean isClosed;
        private long sent;
        private KafkaConsumer<byte[], byte[]> backlogConsumer;
        private int backlogProducers;
        private int backlogRecords;

        Session(String topic) {
            this.topic = topic;
        }

        /** Returns when each group has spread the partitions over all its members. */
        void open(Path settings, int partitions, int producerCount, int groupCount, int groupSize) throws IOException {
            loadConnection(settings);
            var assigned = new AtomicIntegerArray(groupCount * groupSize);
            for (int group = 0; group < groupCount; group++) {
                var receipts = new Receipts(partitions, producerCount);
                groups.add(receipts);
                for (int i = 0; i < groupSize; i++) {
                    int member = members.size();
                    var consumer = createConsumer(Map.of("group.id", topic + "-" + group, "max.poll.interval.ms", Integer.MAX_VALUE));
                    members.add(createThread(() -> consume(consumer, receipts, assigned, member)));
                }
            }
            members.forEach(Thread::start);
            for (int i = 0; i < producerCount; i++) {
                Properties own = settingsWith(Map.of("acks", "all", "linger.ms", 1, "batch.size", 128 << 10));
                producers.add(new KafkaProducer<>(own, new ByteArraySerializer(), new ByteArraySerializer()));
            }
            for (var producer : producers) producer.partitionsFor(topic);
            await(() -> isSpread(assigned, groupCount * partitions), () -> "the members have these numbers of partitions: " + assigned);
        }

        void fillBacklog(String backlog, int records) {
            var stored = new AtomicLong();
            for (long number = 1; number <= records && failure == null; number++) {
                producerOf(number).send(Content.create(backlog, number, 0), (metadata, error) -> {
                    if (error != null) failure = error;
                    stored.incrementAndGet();
                });
            }
            await(() -> stored.get() == records, () -> stored + " of " + records + " records of the backlog are stored");
        }

        /** Makes this session the reader of a backlog that another session has written to this session's topic. */
        void openBacklog(Path settings, int partitions, int producerCount, int records) throws IOException {
            loadConnection(settings);
            backlogProducers = producerCount;
            backlogRecords = records;
            backlogConsumer = createConsumer(Map.of());
            backlogConsumer.assign(IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList());
        }

        /** Reads the whole backlog as fast as possible, and returns how many nanoseconds that took. */
        long drainBacklog() {
            var receipts = new Receipts(backlogConsumer.assignment().size(), backlogProducers);
            long start = System.nanoTime();
            backlogConsumer.seekToBeginning(backlogConsumer.assignment());
            while (receipts.count.get() < backlogRecords && System.nanoTime() - start < TIMEOUT_NANOS) {
                for (var record : backlogConsumer.poll(POLL_TIME)) {
                    if (receipts.check(record)) receipts.count.incrementAndGet();
                }
            }
            receipts.expect(backlogRecords);
            return System.nanoTime() - start;
        }

        /** Sends at a fixed rate. */
        String pace(int recordsPerSecond, int records) {
            long start = begin();
            for (int i = 0; i < records && failure == null; i++) {
                long due = start + i * NANOS_PER_SECOND / recordsPerSecond;
                while (System.nanoTime() < due) LockSupport.parkNanos(due - System.nanoTime());
                send(due);
            }
            return finish(start, records);
        }

        /** Sends as fast as possible, but stays at most a window ahead of the acknowledgements and of the slowest group. */
        String saturate(int window, int millis) {
            long start = begin();
            long before = sent;
            while (System.nanoTime() - start < millis * 1_000_000L) {
                await(() -> sent - countCompleted() < window, this::describeProgress);
                for (long last = countCompleted() + window; sent < last && System.nanoTime() - start < millis * 1_000_000L; ) {
                    send(System.nanoTime());
                }
            }
            return finish(start, sent - before);
        }

        synchronized void setPaused(boolean paused) {
            isPaused = paused;
            notifyAll();
        }

        void close() throws InterruptedException {
            synchronized (this) {
                isClosed = true;
                notifyAll();
            }
            for (var producer : producers) producer.close(Duration.ZERO);
            if (backlogConsumer != null) backlogConsumer.close();
            long end = System.currentTimeMillis() + CLOSE_MILLIS;
            for (Thread member : members) member.join(Math.max(1, end - System.currentTimeMillis()));
        }

        private static boolean isSpread(AtomicIntegerArray assigned, int partitionsOfAllGroups) {
            var counts = IntStream.range(0, assigned.length()).map(assigned::get).summaryStatistics();
            return counts.getMin() > 0 && counts.getSum() == partitionsOfAllGroups;
        }

        private void loadConnection(Path settings) throws IOException {
            try (var file = Files.newBufferedReader(settings)) {
                connection.load(file);
            }
        }

        private Properties settingsWith(Map<String, Object> own) {
            var all = new Properties();
            all.putAll(connection);
            all.putAll(Map.of("enable.metrics.push", false, "metric.reporters", ""));
            all.putAll(own);
            return all;
        }

        private KafkaConsumer<byte[], byte[]> createConsumer(Map<String, Object> own) {
            Properties settings = settingsWith(own);
            settings.put("auto.offset.reset", "earliest");
            return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }

        private Thread createThread(Runnable work) {
            var thread = new Thread(work);
            thread.setUncaughtExceptionHandler((ended, error) -> failure = error);
            return thread;
        }

        private void consume(KafkaConsumer<byte[], byte[]> consumer, Receipts receipts, AtomicIntegerArray assigned, int member) {
            try (consumer) {
                consumer.subscribe(List.of(topic));
                while (awaitResumed()) {
                    for (var record : consumer.poll(POLL_TIME)) {
                        if (!receipts.check(record)) continue;
                        // The command may end as soon as the record is counted, so the latency comes first.
                        deliveries.add(Content.dueNanosOf(record.value()));
                        receipts.count.incrementAndGet();
                    }
                    assigned.set(member, consumer.assignment().size());
                }
            }
        }

        /** Returns false once the session is closed. */
        private synchronized boolean awaitResumed() {
            try {
                while (isPaused && !isClosed) wait();
                return !isClosed;
            } catch (InterruptedException error) {
                throw new IllegalStateException(error);
            }
        }

        private KafkaProducer<byte[], byte[]> producerOf(long number) {
            return producers.get(Math.floorMod(number, producers.size()));
        }

        private void send(long dueNanos) {
            sent++;
            producerOf(sent).send(Content.create(topic, sent, dueNanos), (metadata, error) -> {
                if (error != null) failure = error;
                acknowledgements.add(dueNanos);
                acknowledged.incrementAndGet();
            });
        }

        private long countCompleted() {
            long completed = acknowledged.get();
            for (Receipts group : groups) completed = Math.min(completed, group.count.get());
            return completed;
        }

        private String describeProgress() {
            return countCompleted() + " of " + sent + " records are acknowledged and have reached all groups";
        }

        private long begin() {
            if (producers.isEmpty()) throw new IllegalStateException("the clients of " + topic + " are not open");
            acknowledgements = new Latencies();
            deliveries = new Latencies();
            return System.nanoTime();
        }

        private String finish(long startNanos, long records) {
            await(() -> countCompleted() >= sent, this::describeProgress);
            long nanos = System.nanoTime() - startNanos;
            for (Receipts group : groups) group.expect(sent);
            return records + ";" + nanos + ";" + acknowledgements.finish() + ";" + deliveries.finish();
        }

        private void await(BooleanSupplier condition, Supplier<String> state) {
            long start = System.nanoTime();
            while (!condition.getAsBoolean() && failure == null) {
                if (System.nanoTime() - start > TIMEOUT_NANOS) throw new IllegalStateException("after two minutes, " + state.get());
                LockSupport.parkNanos(CHECK_NANOS);
            }
            if (failure != null) throw new IllegalStateException(failure);
        }
    }
}
