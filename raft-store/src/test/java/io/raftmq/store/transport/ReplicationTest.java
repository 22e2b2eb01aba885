package io.raftmq.store.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cluster")
class ReplicationTest {
    private static final int WINDOW = 200;

    /** An entry that came back: stored, or to be proposed again because leadership moved, as it may on a busy machine. */
    private record Answer(byte[] payload, boolean stored) {}

    @Test
    @Timeout(120)
    void replicatesFiftyThousandEntriesByteForByte() throws Exception {
        int entries = 50_000;
        long seed = Long.getLong("chaos.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        try (TestCluster cluster = new TestCluster(3, 1, options -> options)) {
            String group = cluster.groups.get(0);
            LinkedBlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
            Deque<byte[]> refused = new ArrayDeque<>();
            TestNode leader = cluster.awaitLeader(group, Duration.ofSeconds(30));
            long began = System.nanoTime();
            int made = 0;
            int stored = 0;
            int onTheWay = 0;
            while (stored < entries) {
                while (onTheWay < WINDOW && (made < entries || !refused.isEmpty())) {
                    byte[] payload = refused.poll();
                    if (payload == null) {
                        payload = new byte[1024];
                        random.nextBytes(payload);
                        made++;
                    }
                    byte[] entry = payload;
                    TestCluster.propose(leader, group, entry, status -> answers.add(new Answer(entry, status.isOk())));
                    onTheWay++;
                }
                Answer answer = answers.poll(30, TimeUnit.SECONDS);
                assertThat(answer).as("an answer within 30 s").isNotNull();
                onTheWay--;
                if (answer.stored()) {
                    stored++;
                } else {
                    refused.add(answer.payload());
                    leader = cluster.awaitLeader(group, Duration.ofSeconds(30));
                }
            }
            long millis = (System.nanoTime() - began) / 1_000_000;
            ChecksumStateMachine first = cluster.nodes.get(0).replica(group).machine();
            for (TestNode node : cluster.nodes) {
                ChecksumStateMachine machine = node.replica(group).machine();
                // More than were answered: a refusal does not prove that nothing was stored.
                Eventually.within(
                        Duration.ofSeconds(30),
                        "everything applied on " + node.peer,
                        () -> machine.applied() >= entries && machine.applied() == first.applied());
                assertThat(machine.checksum()).isEqualTo(first.checksum());
            }
            System.out.println(entries + " entries of 1 KiB through three nodes in " + millis + " ms");
        }
    }

    @Test
    @Timeout(120)
    @Tag("realtime")
    void onlyFollowersAllocateForAPayload() throws Exception {
        int entries = 100;
        byte[] payload = new byte[400 << 10];
        try (TestCluster cluster = new TestCluster(3, 1, options -> options)) {
            replicate(cluster, payload, 10); // classes are loaded, and pools filled
            Map<Long, Long> before = allocatedByThread();
            replicate(cluster, payload, entries);
            long allocated = allocatedByThread().entrySet().stream()
                    .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                    .sum();
            assertThat((double) allocated / entries / payload.length)
                    .as("copies on the heap: one on each follower, where JRaft would make two more on the leader")
                    .isBetween(0.9, 3.5);
        }
    }

    /** Returns when the group's leader has stored so many more. */
    private static void replicate(TestCluster cluster, byte[] payload, int entries) {
        String group = cluster.groups.get(0);
        for (int stored = 0; stored < entries; ) {
            CompletableFuture<Status> answer = new CompletableFuture<>();
            TestCluster.propose(cluster.awaitLeader(group, Duration.ofSeconds(30)), group, payload, answer::complete);
            stored += answer.orTimeout(30, TimeUnit.SECONDS).join().isOk() ? 1 : 0;
        }
    }

    private static Map<Long, Long> allocatedByThread() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return LongStream.of(threads.getAllThreadIds())
                .boxed()
                .collect(Collectors.toMap(id -> id, id -> threads.getThreadAllocatedBytes(id)));
    }
}
