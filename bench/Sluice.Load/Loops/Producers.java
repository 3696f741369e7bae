import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Reads the commands of JavaProducers.cs, one a line, and answers each with "ok". Any error is printed instead, and ends the process. */
public class Producers {
    private static final int RECORD_OVERHEAD = 10;

    /** Room for the header of a batch, but not for another record. */
    private static final int BATCH_OVERHEAD = 80;

    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    private final String topic;
    private final byte[] value;
    private final int batchRecords;

    private Producers(String address, String topic, int count, int recordBytes, int batchRecords) {
        this.topic = topic;
        this.batchRecords = batchRecords;
        value = new byte[recordBytes];
        new Random(1).nextBytes(value);
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", address,
            "enable.idempotence", true,
            "batch.size", BATCH_OVERHEAD + batchRecords * (recordBytes + RECORD_OVERHEAD),
            // Only full batches leave, so that all servers get the same ones, however fast they are.
            "linger.ms", 30_000,
            "enable.metrics.push", false,
            "metric.reporters", "");
        for (int i = 0; i < count; i++) producers.add(new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
        for (var producer : producers) producer.partitionsFor(topic);
    }

    public static void main(String[] args) {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
        var input = new BufferedReader(new InputStreamReader(System.in));
        try {
            Producers open = null;
            for (String line; (line = input.readLine()) != null; System.out.println("ok")) {
                String[] words = line.split(" ");
                switch (words[0]) {
                    case "open" -> open = new Producers(
                        words[1], words[2], Integer.parseInt(words[3]), Integer.parseInt(words[4]), Integer.parseInt(words[5]));
                    case "send" -> open.sendWithAll(Integer.parseInt(words[1]));
                    case "close" -> open.producers.forEach(KafkaProducer::close);
                    default -> throw new IllegalArgumentException(line);
                }
            }
        } catch (Exception error) {
            fail(error);
        }
    }

    private static void fail(Throwable error) {
        System.out.println(error);
        Runtime.getRuntime().halt(1);
    }

    private static void expect(KafkaProducer<?, ?> producer, String name, double expected) {
        Object found = producer.metrics().entrySet().stream()
            .filter(metric -> metric.getKey().group().equals("producer-metrics") && metric.getKey().name().equals(name))
            .findAny().orElseThrow().getValue().metricValue();
        if (!found.equals(expected)) throw new IllegalStateException(name + " is " + found + " instead of " + expected);
    }

    private void sendWithAll(int records) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < producers.size(); i++) {
            int partition = i;
            threads.add(new Thread(() -> send(partition, records)));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) thread.join();
    }

    // Each producer has one partition. With more, a request would have several batches.
    private void send(int partition, int records) {
        var producer = producers.get(partition);
        // With one timestamp for all, the size of a record does not depend on when it is sent.
        var record = new ProducerRecord<byte[], byte[]>(topic, partition, System.currentTimeMillis(), null, value);
        // It stays at most two steps ahead. A producer whose buffer is full sends unfinished batches, and wakes this thread for each.
        int step = batchRecords * Math.max(2, (256 << 10) / (batchRecords * value.length));
        try {
            Future<?> previous = null;
            for (int left = records; left > 0; left -= step) {
                Future<?> last = sendTimes(producer, record, Math.min(step, left));
                if (previous != null) previous.get();
                previous = last;
            }
            producer.flush();
            // The producer counts these anyway, which is cheaper than a callback for each record.
            expect(producer, "record-error-total", 0);
            expect(producer, "record-retry-total", 0);
            expect(producer, "record-send-total", records);
            expect(producer, "records-per-request-avg", batchRecords);
        } catch (Exception error) {
            fail(error);
        }
    }

    private static Future<?> sendTimes(KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record, int times) {
        for (int i = 1; i < times; i++) producer.send(record);
        return producer.send(record);
    }
}
