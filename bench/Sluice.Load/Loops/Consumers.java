import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads the commands of JavaConsumerWorkload.cs, one a line, and answers each with "ok" and its result, or with an error. */
public class Consumers {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final double NANOS_PER_SECOND = 1e9;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<KafkaConsumer<byte[], byte[]>> consumers = new ArrayList<>();

    public static void main(String[] args) throws IOException {
        // Only answers may reach the standard output, where the clients would otherwise log.
        PrintStream answers = System.out;
        System.setOut(System.err);
        var program = new Consumers();
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                answers.println("ok " + program.execute(line.split("\t")));
            } catch (IOException | InterruptedException | ExecutionException | RuntimeException error) {
                answers.println(error.toString().replace('\n', ' '));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private String execute(String[] words) throws IOException, InterruptedException, ExecutionException {
        switch (words[0]) {
            case "open" -> open(Path.of(words[1]), words[2], Integer.parseInt(words[3]), Integer.parseInt(words[4]));
            case "read" -> {
                return Long.toString(readWithAll(Long.parseLong(words[1]), Long.parseLong(words[2])));
            }
            case "close" -> close();
            default -> throw new IllegalArgumentException(words[0]);
        }
        return "";
    }

    /** Returns when the consumers are connected. They have their default settings, and share the partitions evenly. */
    private void open(Path connection, String topic, int partitions, int count) throws IOException {
        close();
        var settings = new Properties();
        try (var file = Files.newBufferedReader(connection)) {
            settings.load(file);
        }
        settings.putAll(Map.of("enable.metrics.push", false, "metric.reporters", ""));
        for (int i = 0; i < count; i++) {
            var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            consumers.add(consumer);
            var own = IntStream.iterate(i, p -> p < partitions, p -> p + count).mapToObj(p -> new TopicPartition(topic, p)).toList();
            consumer.assign(own);
            consumer.beginningOffsets(own);
        }
    }

    /** Reads each partition from its beginning, and returns the bytes of all values. */
    private long readWithAll(long recordsPerPartition, long bytesPerSecond) throws InterruptedException, ExecutionException {
        double nanosPerByte = NANOS_PER_SECOND * consumers.size() / bytesPerSecond;
        List<Callable<Long>> readers = new ArrayList<>();
        for (var consumer : consumers) readers.add(() -> read(consumer, recordsPerPartition, nanosPerByte));
        long bytes = 0;
        for (var reader : threads.invokeAll(readers)) bytes += reader.get();
        return bytes;
    }

    // The pause after each poll stands for the time that an application needs for the records.
    private static long read(KafkaConsumer<byte[], byte[]> consumer, long recordsPerPartition, double nanosPerByte) {
        for (var partition : consumer.assignment()) consumer.seek(partition, 0);
        long start = System.nanoTime();
        long bytes = 0;
        long wanted = recordsPerPartition * consumer.assignment().size();
        for (long count = 0; count != wanted; ) {
            var records = consumer.poll(PATIENCE);
            count += records.count();
            if (records.isEmpty() || count > wanted) throw new IllegalStateException("got " + count + " records instead of " + wanted);
            for (var record : records) bytes += record.value().length;
            LockSupport.parkNanos(start + (long) (bytes * nanosPerByte) - System.nanoTime());
        }
        return bytes;
    }

    private void close() {
        consumers.parallelStream().forEach(KafkaConsumer::close);
        consumers.clear();
    }
}
