package io.raftmq.chaos.workload;

import io.raftmq.chaos.checker.Findings;
import io.raftmq.chaos.checker.RestChecker;
import io.raftmq.chaos.cluster.Pace;
import io.raftmq.chaos.history.Stamp;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Large logs: each partition is preloaded with large messages and gets more on request. Beside them each has a steady sender of
 * small messages of its own, so that a partition that stalls holds up no other. All are in the history and judged alike.
 */
public final class BulkWorkload extends OneTopicWorkload {
    /** System property: the MiB with which each partition begins. The lag and the copy rate scale with it. */
    public static final String PRELOAD_PROPERTY = "chaos.replication.mib";

    /** The size of a large message's body. */
    public static final int BODY_BYTES = 256 << 10;

    private static final int MESSAGES_PER_MIB = (1 << 20) / BODY_BYTES;
    private static final int LARGE_IN_FLIGHT = 16;

    /** Keeps entries small. The copy rate does not limit a replicator's first window, which could hold a whole log of large ones. */
    private static final int PRELOAD_IN_FLIGHT = 2;

    private static final int SMALL_IN_FLIGHT = 1_024;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /**
     * A large message that was acknowledged.
     *
     * @param marker its body is this text repeated, which no other message has
     */
    public record Stored(long offset, String marker) {}

    private final List<Partition> partitions;
    private final Crew crew = new Crew();

    public BulkWorkload(Site site) {
        super(site, "bulk");
        partitions =
                IntStream.range(0, Site.PARTITIONS).mapToObj(Partition::new).toList();
    }

    public static int preloadMib() {
        return Integer.getInteger(PRELOAD_PROPERTY, 96);
    }

    /** What a lagging follower misses. */
    public static int lagMib() {
        return preloadMib() * 2 / 3;
    }

    /** Whether each partition has acknowledged a send that began after that moment. */
    @Override
    public boolean isServedSince(long moment) {
        return partitions.stream().allMatch(partition -> partition.newestServed.get() - moment > 0);
    }

    @Override
    public void start() {
        createTopic();
        for (Partition partition : partitions) {
            partition.preloaded = partition.append(preloadMib(), PRELOAD_IN_FLIGHT);
            if (partition.preloaded.size() < preloadMib() * MESSAGES_PER_MIB) {
                throw new IllegalStateException("partition " + partition.number + " of " + topic + " accepted only "
                        + partition.preloaded.size() + " preload messages, with no fault injected");
            }
        }
        partitions.forEach(partition -> crew.add("chaos-bulk-" + partition.number, partition::trickle));
    }

    /** Sends so many MiB to a partition, or until a send fails; returns the MiB acknowledged. One caller at a time. */
    public int append(int partition, int mebibytes) {
        return partitions.get(partition).append(mebibytes, LARGE_IN_FLIGHT).size() / MESSAGES_PER_MIB;
    }

    /** What a partition was given at the start, in order. */
    public List<Stored> preloaded(int partition) {
        return partitions.get(partition).preloaded;
    }

    /** Whether the partition's leader returns the message now, byte for byte. */
    public boolean readsBack(int partition, Stored message) {
        try {
            return client.admin()
                    .message(new TopicPartition(topic, partition), message.offset())
                    .filter(read -> Arrays.equals(read.body(), body(message.marker())))
                    .isPresent();
        } catch (RaftMqException unanswered) {
            return false;
        }
    }

    @Override
    public void settle() {
        crew.dismiss();
        partitions.forEach(Partition::end);
    }

    @Override
    public Findings judge() {
        Findings all = Judgement.of(client, topic, Site.PARTITIONS, history);
        all.addAll(RestChecker.check(history.events()));
        return all;
    }

    @Override
    void letGo() {
        crew.abandon();
    }

    private static byte[] body(String marker) {
        byte[] once = marker.getBytes(StandardCharsets.US_ASCII);
        byte[] body = new byte[BODY_BYTES];
        for (int at = 0; at < body.length; at += once.length) {
            System.arraycopy(once, 0, body, at, Math.min(once.length, body.length - at));
        }
        return body;
    }

    /** The two senders of one partition. */
    private final class Partition {
        final int number;
        final AtomicLong newestServed = new AtomicLong(System.nanoTime());
        volatile List<Stored> preloaded = List.of();

        private final Semaphore smallPermits = new Semaphore(SMALL_IN_FLIGHT);
        private final Producer producer = client.producer(ProducerOptions.builder()
                .deliveryTimeout(PATIENCE)
                .maxBlock(PATIENCE)
                .build());
        private long smallSent;
        private long largeSent;

        Partition(int number) {
            this.number = number;
        }

        void trickle() {
            smallPermits.acquireUninterruptibly();
            Stamp stamp = new Stamp(number, smallSent++);
            var unused = send(stamp, ("message " + stamp).getBytes(StandardCharsets.US_ASCII))
                    .whenComplete((offset, failure) -> smallPermits.release());
            Pace.pause(site.nanosPerStep(Site.PARTITIONS));
        }

        List<Stored> append(int mebibytes, int inFlight) {
            List<CompletableFuture<Stored>> sends = new ArrayList<>();
            for (int i = 0; i < mebibytes * MESSAGES_PER_MIB; i++) {
                if (i >= inFlight && sends.get(i - inFlight).join().offset() < 0) {
                    break;
                }
                Stamp stamp = new Stamp(Site.PARTITIONS + number, largeSent++);
                String marker = "<" + site.run() + "/" + stamp + ">";
                sends.add(send(stamp, body(marker)).thenApply(offset -> new Stored(offset, marker)));
            }
            return sends.stream()
                    .map(CompletableFuture::join)
                    .filter(stored -> stored.offset() >= 0)
                    .toList();
        }

        /** Completes with the offset, or with -1 if the send failed, once the outcome is in the history. */
        private CompletableFuture<Long> send(Stamp stamp, byte[] body) {
            Message message = Message.builder(topic)
                    .body(body)
                    .partition(number)
                    .property(Stamp.PROPERTY, stamp.toString())
                    .build();
            long began = System.nanoTime();
            history.sendInvoked(stamp, number);
            try {
                return producer.sendAsync(message).handle((receipt, failure) -> {
                    if (failure != null) {
                        Failures.write(history, stamp, failure);
                        return -1L;
                    }
                    history.sendAcknowledged(stamp, receipt.partition(), receipt.offset());
                    countAcked();
                    newestServed.accumulateAndGet(began, (one, other) -> one - other > 0 ? one : other);
                    return receipt.offset();
                });
            } catch (RaftMqException e) {
                Failures.write(history, stamp, e);
                return CompletableFuture.completedFuture(-1L);
            }
        }

        void end() {
            smallPermits.acquireUninterruptibly(SMALL_IN_FLIGHT);
            producer.close();
        }
    }
}
