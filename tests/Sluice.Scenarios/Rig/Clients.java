import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.*;

/**
 * Clients SETTING...: does a job for each line, whose fields are separated by tabs. An answer has the job's number before it, and a dot
 * behind it. The last one is "done OFFSET" or "failed REASON".
 *
 *   JOB send CLIENT SETTINGS PARTITION ID BYTES
 *   JOB read CLIENT SETTINGS TOPIC PARTITIONS               answers "record TOPIC PARTITION OFFSET ID BYTES" and "error REASON"
 *   JOB commit CLIENT SETTINGS TOPIC COUNT FIRST PAUSE-MS   answers "committed NUMBER"
 *   JOB stop
 *   0 close                                                 closes the producers of "send"
 */
public record Clients(String[] connection, String[] fields) {
    static final Map<String, Producer<String, String>> producers = new HashMap<>();
    static final Set<String> stopped = ConcurrentHashMap.newKeySet();
    static final Pattern VALUE = Pattern.compile("([0-9]{1,9})x*");

    public static void main(String[] connection) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            Clients job = new Clients(connection, line.split("\t", -1));
            switch (job.fields[1]) {
                case "send" -> job.send();
                case "read" -> job.start(job::read);
                case "commit" -> job.start(job::commit);
                case "stop" -> stopped.add(job.fields[0]);
                default -> {
                    for (var producer : producers.values()) producer.close(Duration.ZERO);
                    producers.clear();
                }
            }
        }
        System.exit(0);
    }

    static TopicPartition parsePartition(String name) {
        String[] parts = name.split("-(?=-?[0-9]+$)", 2);
        return new TopicPartition(parts[0], Integer.parseInt(parts[1]));
    }

    void answer(Object... words) {
        StringJoiner line = new StringJoiner("\t", fields[0] + "\t", "\t.");
        for (Object word : words) line.add(word.toString().replace('\n', ' '));
        System.out.println(line);
    }

    Map<String, Object> settings() {
        Map<String, Object> settings = new HashMap<>(Map.of("client.id", fields[2]));
        for (String[] lines : List.of(connection, fields[3].split(" "))) {
            for (String line : lines) settings.put(line.split("=")[0], line.split("=", 2)[1]);
        }
        return settings;
    }

    Producer<String, String> createProducer() {
        return new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer());
    }

    void start(Callable<Void> work) {
        new Thread(() -> {
            try {
                work.call();
                answer("done", -1);
            } catch (Throwable failure) {
                answer("failed", failure + ", " + failure.getCause());
            }
        }).start();
    }

    void send() {
        TopicPartition target = parsePartition(fields[4]);
        String value = fields[5] + "x".repeat(Integer.parseInt(fields[6]) - fields[5].length());
        ProducerRecord<String, String> record = target.partition() < 0
            ? new ProducerRecord<>(target.topic(), value, value)
            : new ProducerRecord<>(target.topic(), target.partition(), null, value);
        try {
            producers.computeIfAbsent(fields[2], name -> createProducer()).send(record, (written, failure) -> {
                if (failure == null) answer("done", written.offset());
                else answer("failed", failure);
            });
        } catch (KafkaException failure) {
            answer("failed", failure + ", " + failure.getCause());
        }
    }

    Void read() throws InterruptedException {
        try (var consumer = new KafkaConsumer<>(settings(), new StringDeserializer(), new StringDeserializer())) {
            if (fields[4].isEmpty()) consumer.assign(Arrays.stream(fields[5].split(" ")).map(Clients::parsePartition).toList());
            else consumer.subscribe(List.of(fields[4]));
            for (TopicPartition partition : consumer.assignment()) consumer.seek(partition, 0);
            while (!stopped.contains(fields[0])) {
                try {
                    for (var read : consumer.poll(Duration.ofMillis(500))) {
                        Matcher value = VALUE.matcher(read.value());
                        String id = value.matches() ? value.group(1) : "-1";
                        answer("record", read.topic(), read.partition(), read.offset(), id, read.serializedValueSize());
                    }
                } catch (KafkaException failure) {
                    answer("error", failure + ", " + failure.getCause());
                    Thread.sleep(1000);
                }
            }
        }
        return null;
    }

    Void commit() throws InterruptedException {
        try (var transactional = createProducer()) {
            transactional.initTransactions();
            for (long number = Long.parseLong(fields[6]); !stopped.contains(fields[0]); number++) {
                try {
                    transactional.beginTransaction();
                    for (int partition = 0; partition < Integer.parseInt(fields[5]); partition++)
                        transactional.send(new ProducerRecord<>(fields[4], partition, null, Long.toString(number)));
                    untilAnswered(transactional::commitTransaction);
                    answer("committed", number);
                } catch (KafkaException failure) {
                    System.out.println("a transaction is aborted: " + failure);
                    untilAnswered(transactional::abortTransaction);
                }
                Thread.sleep(Long.parseLong(fields[7]));
            }
        }
        return null;
    }

    /** After a timeout, Java's producer allows only the same call again. */
    void untilAnswered(Runnable call) {
        for (int tries = 1; ; tries++) {
            try {
                call.run();
                return;
            } catch (TimeoutException late) {
                if (tries == 5) throw late;
            }
        }
    }
}
