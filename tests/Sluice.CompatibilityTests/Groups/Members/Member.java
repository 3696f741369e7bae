import java.io.PrintStream;
import java.time.Duration;
import java.util.*;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Consumers in several groups: Member BOOTSTRAP TOPIC GROUP=PROTOCOL... The protocol is classic, cooperative or consumer. Each prints what
 * it owns and reads, before anything is committed.
 */
public final class Member implements ConsumerRebalanceListener {
    private static final PrintStream OUT = System.out;
    private static volatile boolean closing;
    private final String group;
    private final KafkaConsumer<byte[], byte[]> consumer;

    private Member(String bootstrap, String topic, String group, String protocol) {
        var settings = new HashMap<String, Object>(Map.of(
            "bootstrap.servers", bootstrap, "group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", "false",
            "client.id", "java", "group.protocol", protocol.equals("consumer") ? "consumer" : "classic"));
        if (!protocol.equals("consumer")) {
            settings.put("session.timeout.ms", "20000");
            settings.put("partition.assignment.strategy", protocol.equals("cooperative")
                ? CooperativeStickyAssignor.class.getName() : RangeAssignor.class.getName());
        }
        this.group = group;
        consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of(topic), this);
    }

    public static void main(String[] arguments) {
        // Log4j 2.25.1 prints errors without a line break, which would hide the next line from the test.
        System.setOut(System.err);
        var threads = new ArrayList<Thread>();
        var members = new ArrayList<Member>();
        for (int i = 2; i < arguments.length; i++) {
            String[] parts = arguments[i].split("=");
            var member = new Member(arguments[0], arguments[1], parts[0], parts[1]);
            members.add(member);
            threads.add(new Thread(member::run));
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            closing = true;
            members.forEach(member -> member.consumer.wakeup());
            try {
                for (Thread thread : threads) thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
        threads.forEach(Thread::start);
    }

    private void run() {
        while (!closing) {
            try {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofSeconds(1));
                for (TopicPartition partition : records.partitions()) {
                    List<ConsumerRecord<byte[], byte[]>> read = records.records(partition);
                    say("r " + partition.partition() + " " + read.get(0).offset() + " " + read.get(read.size() - 1).offset());
                }
                if (!records.isEmpty()) consumer.commitSync();
            } catch (WakeupException e) {
                // The program ends.
            } catch (Exception e) {
                System.err.println(group + ": " + e);
            }
        }
        consumer.close();
    }

    @Override public void onPartitionsAssigned(Collection<TopicPartition> partitions) { say("+", partitions); }

    @Override public void onPartitionsRevoked(Collection<TopicPartition> partitions) { say("-", partitions); }

    @Override public void onPartitionsLost(Collection<TopicPartition> partitions) { say("!", partitions); }

    private void say(String what, Collection<TopicPartition> partitions) {
        say(what + " " + partitions.stream().map(partition -> "" + partition.partition()).collect(Collectors.joining(" ")));
    }

    private void say(String text) {
        synchronized (OUT) {
            OUT.println(System.currentTimeMillis() + " " + group + " " + text);
            OUT.flush();
        }
    }
}
