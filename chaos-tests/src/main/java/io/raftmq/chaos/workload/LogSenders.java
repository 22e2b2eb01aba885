package io.raftmq.chaos.workload;

import io.raftmq.chaos.cluster.Pace;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.history.Stamp;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Senders that send to all partitions in turn, each with a producer of its own, and write down what they did. They can be
 * stopped and started again; stamps go on where they were.
 */
public final class LogSenders implements AutoCloseable {
    private static final int IN_FLIGHT = 64;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final RaftMqClient client;
    private final String topic;
    private final int partitions;
    private final History history;
    private final long nanosPerSend;
    private final AtomicLongArray sequences;
    private final AtomicLongArray lastAck;
    private final AtomicLong acked = new AtomicLong();
    private final List<Sender> senders = new ArrayList<>();
    private @Nullable Repeats repeats;
    private volatile Crew crew = new Crew();

    /** @param perSecond sends of each sender in a second */
    public LogSenders(RaftMqClient client, String topic, int partitions, History history, int senders, int perSecond) {
        this.client = client;
        this.topic = topic;
        this.partitions = partitions;
        this.history = history;
        this.nanosPerSend = 1_000_000_000L / perSecond;
        this.sequences = new AtomicLongArray(senders);
        this.lastAck = new AtomicLongArray(partitions);
    }

    /** Gives the first sender's messages keys, and has some of them sent again. To be called before the start. */
    void repeatedBy(Repeats again) {
        repeats = again;
    }

    /** Begins to send. */
    public void start() {
        crew = new Crew();
        for (int number = 0; number < sequences.length(); number++) {
            Sender sender = new Sender(number);
            senders.add(sender);
            crew.add("sender-" + number, sender::send);
        }
    }

    /** Ends sending; returns when the outcome of each send is written down. Throws what ended a sender earlier. */
    public void stop() {
        crew.dismiss();
        senders.forEach(Sender::end);
        senders.clear();
    }

    /** Ends sending without waiting for anything; for when the outcomes do not matter any more. */
    void abandon() {
        crew.abandon();
    }

    /** {@link #stop()}. */
    @Override
    public void close() {
        stop();
    }

    /** Sends acknowledged so far. */
    public long acked() {
        return acked.get();
    }

    /** When a send to that partition was last acknowledged, in {@link System#nanoTime()}; 0 if never. */
    public long lastAck(int partition) {
        return lastAck.get(partition);
    }

    /** Whether each partition has acknowledged a send since that moment, in {@link System#nanoTime()}. */
    boolean isServedSince(long moment) {
        return IntStream.range(0, partitions).mapToLong(this::lastAck).allMatch(ack -> ack != 0 && ack - moment > 0);
    }

    /** One thread's part. */
    private final class Sender {
        private final int number;
        private final Semaphore room = new Semaphore(IN_FLIGHT);
        private final Producer producer = client.producer(ProducerOptions.builder()
                .deliveryTimeout(PATIENCE)
                .maxBlock(PATIENCE)
                .build());

        Sender(int number) {
            this.number = number;
        }

        void send() {
            room.acquireUninterruptibly();
            sendOne(new Stamp(number, sequences.getAndIncrement(number)));
            Pace.pause(nanosPerSend);
        }

        private void sendOne(Stamp stamp) {
            int partition = (int) (stamp.sequence() % partitions);
            Message.Builder builder = Message.builder(topic)
                    .body("message " + stamp)
                    .partition(partition)
                    .property(Stamp.PROPERTY, stamp.toString());
            Repeats again = number == 0 ? repeats : null;
            Message message = (again == null ? builder : builder.dedupeKey("message " + stamp)).build();
            history.sendInvoked(stamp, partition);
            try {
                var unused = producer.sendAsync(message).whenComplete((receipt, failure) -> {
                    if (failure == null) {
                        history.sendAcknowledged(stamp, receipt.partition(), receipt.offset());
                        acked.incrementAndGet();
                        lastAck.set(partition, System.nanoTime());
                        if (again != null) {
                            again.acknowledged(message, stamp);
                        }
                    } else {
                        Failures.write(history, stamp, failure);
                    }
                    room.release();
                });
            } catch (RaftMqException e) {
                Failures.write(history, stamp, e);
                room.release();
            }
        }

        /** Returns when nothing is on its way any more. */
        void end() {
            room.acquireUninterruptibly(IN_FLIGHT);
            producer.close();
        }
    }
}
