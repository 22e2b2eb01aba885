package capacity;

import io.raftmq.client.Admin;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import nodes.Nodes;

/** A client with a producer and a shared group's consumer, for a topic of one partition. The group has the topic's name. */
final class Session implements AutoCloseable {
    static final Duration LEASE = Duration.ofMinutes(10);
    private static final int CHUNK = 4_096;
    private static final int CHUNKS_IN_FLIGHT = 8;

    final Nodes nodes;
    final String name;
    final Duration timeout;
    final RaftMqClient client;
    final Admin admin;
    final Producer producer;
    final SimpleConsumer consumer;

    Session(Nodes nodes, String name, Duration timeout) {
        this.nodes = nodes;
        this.name = name;
        this.timeout = timeout;
        client = RaftMqClient.connect(nodes.bootstrap());
        admin = client.admin();
        if (admin.describeTopic(name).isEmpty()) {
            admin.createTopic(name, 1, TopicSettings.defaults().withDedupeWindow(Duration.ofDays(1)));
        }
        producer = client.producer(ProducerOptions.builder().deliveryTimeout(timeout).maxBlock(timeout).build());
        consumer = join(name);
    }

    SimpleConsumer join(String group) {
        return client.simpleConsumer(SimpleConsumerOptions.builder(group).subscribe(name).startFrom(StartFrom.earliest()).build());
    }

    TopicPartition partition() {
        return new TopicPartition(name, 0);
    }

    GroupDescription.Progress progress(String group) {
        return admin.groupProgress(group, name).get(0);
    }

    Message.Builder message() {
        return Message.builder(name).body(new byte[1]);
    }

    /** Sends the numbered messages in pipelined chunks, and returns the first receipt of each chunk. */
    List<SendReceipt> send(long from, long to, LongFunction<Message.Builder> message) {
        List<CompletableFuture<SendReceipt>> chunks = new ArrayList<>();
        for (long next = from; next < to; next += CHUNK) {
            if (chunks.size() >= CHUNKS_IN_FLIGHT) {
                chunks.get(chunks.size() - CHUNKS_IN_FLIGHT).join();
            }
            List<Message> chunk = LongStream.range(next, Math.min(to, next + CHUNK)).mapToObj(message).map(Message.Builder::build).toList();
            chunks.add(producer.sendAsync(chunk).thenApply(receipts -> {
                Load.expect("duplicates among new messages", 0L, receipts.stream().filter(SendReceipt::duplicate).count());
                return receipts.get(0);
            }));
        }
        return chunks.stream().map(CompletableFuture::join).toList();
    }

    /** Returns at least one message. */
    List<MessageView> receive(SimpleConsumer member, int max) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < timeout.toNanos()) {
            List<MessageView> messages = member.receive(max, LEASE, Duration.ofSeconds(1));
            if (!messages.isEmpty()) {
                return messages;
            }
        }
        throw new IllegalStateException("no message arrived in " + timeout.toSeconds() + " s: " + progress(name));
    }

    /** Receives and acknowledges so many messages. */
    void consume(long count) {
        for (long left = count; left > 0; ) {
            List<MessageView> messages = receive(consumer, (int) Math.min(1_000, left));
            consumer.ack(messages);
            left -= messages.size();
        }
    }

    /** Waits until a gauge's sum over the nodes has a value, for as long as it keeps rising. */
    void awaitGauge(String gauge, long expected) throws Exception {
        long highest = -1;
        long rose = System.nanoTime();
        while (true) {
            long sum = 0;
            for (int id : nodes.ids()) {
                sum += (long) nodes.metric(id, gauge);
            }
            if (sum > highest) {
                highest = sum;
                rose = System.nanoTime();
            }
            if (sum == expected || System.nanoTime() - rose > timeout.toNanos()) {
                Load.expect(gauge, expected, sum);
                return;
            }
            Thread.sleep(250);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
