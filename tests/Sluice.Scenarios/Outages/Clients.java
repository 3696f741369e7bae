import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.*;

/**
 * Clients SETTINGS: a producer, a consumer in a group and a transactional producer for each round. It reads the lines
 * "start TOPIC TRANSACTION-TOPIC PARTITIONS ID FIRST-TRANSACTION PAUSE-MS", "send PARTITION RECORD" and "stop". It prints
 * "acknowledged RECORD OFFSET", "failed RECORD REASON", "read PARTITION OFFSET", "committed TRANSACTION", "ended ROLE REASON"
 * and "stopped".
 */
public class Clients {
    static final Properties connection = new Properties();

    final String topic, transactionTopic, id;
    final int partitions;
    final long firstTransaction, pauseMs;
    final Producer<String, String> producer = createProducer(Map.of());
    final List<Thread> threads;
    volatile boolean isEnding;

    Clients(String[] words) {
        topic = words[1];
        transactionTopic = words[2];
        partitions = Integer.parseInt(words[3]);
        id = words[4];
        firstTransaction = Long.parseLong(words[5]);
        pauseMs = Long.parseLong(words[6]);
        threads = List.of(start("consumer", this::consume), start("transactions", this::commit));
    }

    public static void main(String[] arguments) throws Exception {
        connection.load(new FileReader(arguments[0]));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        Clients round = null;
        for (String line; (line = input.readLine()) != null; ) {
            String[] words = line.split(" ");
            if (words[0].equals("start")) round = new Clients(words);
            else if (words[0].equals("send")) round.send(Integer.parseInt(words[1]), words[2]);
            else round.stop();
        }
        System.exit(0);
    }

    static Properties with(Map<String, String> more) {
        Properties settings = (Properties) connection.clone();
        settings.putAll(more);
        return settings;
    }

    static Producer<String, String> createProducer(Map<String, String> more) {
        return new KafkaProducer<>(with(more), new StringSerializer(), new StringSerializer());
    }

    static Thread start(String role, Callable<Void> work) {
        Thread thread = new Thread(() -> {
            try {
                work.call();
            } catch (Exception failure) {
                System.out.println("ended " + role + " " + failure + ", " + failure.getCause());
            }
        });
        thread.start();
        return thread;
    }

    void send(int partition, String record) {
        producer.send(new ProducerRecord<>(topic, partition, null, record), (written, failure) -> {
            if (failure == null) System.out.println("acknowledged " + record + " " + written.offset());
            else System.out.println("failed " + record + " " + failure);
        });
    }

    void stop() throws InterruptedException {
        isEnding = true;
        for (Thread thread : threads) thread.join();
        producer.close();
        System.out.println("stopped");
    }

    Void consume() {
        Properties settings = with(Map.of("group.id", id, "auto.offset.reset", "earliest"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!isEnding) {
                for (var read : consumer.poll(Duration.ofMillis(100))) System.out.println("read " + read.partition() + " " + read.offset());
            }
        }
        return null;
    }

    Void commit() throws InterruptedException {
        try (var transactional = createProducer(Map.of("transactional.id", id))) {
            transactional.initTransactions();
            for (long number = firstTransaction; !isEnding; number++) {
                try {
                    transactional.beginTransaction();
                    for (int partition = 0; partition < partitions; partition++)
                        transactional.send(new ProducerRecord<>(transactionTopic, partition, null, Long.toString(number)));
                    untilAnswered(transactional::commitTransaction);
                    System.out.println("committed " + number);
                } catch (KafkaException failure) {
                    System.out.println("a transaction is aborted: " + failure);
                    untilAnswered(transactional::abortTransaction);
                }
                Thread.sleep(pauseMs);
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
