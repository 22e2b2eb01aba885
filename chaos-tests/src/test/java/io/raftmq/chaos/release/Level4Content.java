package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.partition.format.layout.SpillLayout;
import io.raftmq.broker.partition.model.group.SpillId;
import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.client.Admin;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.admin.SiteCalls;
import io.raftmq.client.doctor.SiteStatus;
import io.raftmq.store.RaftGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** What a release's cluster holds besides {@link ClusterContent} from 0.3.0 on. */
final class Level4Content {
    /** Its messages are only in the tier's store. */
    static final TopicPartition TIERED = new TopicPartition("tiered", 0);

    static final List<String> TIERED_BODIES = List.of("first chunk", "second chunk");

    /** Three message groups, of which two have a spilled tail behind a failed message. The consumer group has the topic's name. */
    static final TopicPartition FIFO = new TopicPartition("fifo", 0);

    static final int TAILS = 2;

    /** The only message group whose retry is due. */
    private static final String DUE = "due";

    private static final int DUE_MESSAGES = 40;

    /** Tails are spilled once 5,000 runs wait. The message groups alternate, so each message is a run. */
    private static final int BLOCKED_MESSAGES = 2_600;

    private Level4Content() {}

    static void write(RaftMqClient client, ReleaseNodes nodes) {
        Admin admin = client.admin();
        TopicSettings kept = TopicSettings.defaults().withReplicationFactor(3).withRetention(Duration.ofMillis(-1));
        admin.createTopic(FIFO.topic(), 1, kept);
        admin.createTopic(TIERED.topic(), 1, kept.withLocalRetention(Duration.ofMillis(1)));
        // A promotion loses this topic, and must find the original of its retry by the classic group's marks.
        admin.createTopic("%RETRY%classic", 1, TopicSettings.defaults().withStandbyReplicas(0));
        awaitStandby(admin);
        writeTails(client);
        Deadline.await(ReleaseNodes.PATIENCE, () -> tails(nodes.node(1)) == TAILS, () -> "the tails to be spilled");
        for (String body : TIERED_BODIES) {
            archive(client, nodes, body);
        }
    }

    /** Sends a message, and waits until no node has it in its log. */
    static void archive(RaftMqClient client, ReleaseNodes nodes, String body) {
        try (Producer producer = client.producer()) {
            producer.send(Message.builder(TIERED.topic()).body(body).build());
        }
        AtomicLong localFrom = new AtomicLong(Long.MAX_VALUE);
        Deadline.await(
                ReleaseNodes.PATIENCE,
                () -> {
                    nodes.running().forEach(node -> whenArchived(node, localFrom::set));
                    return nodes.running().stream()
                            .allMatch(node -> replica(node, TIERED).firstIndex() >= localFrom.get());
                },
                () -> "'" + body + "' to leave the local logs");
    }

    /** Reports the first Raft index that stays local, if the node leads and all messages are below it. */
    private static void whenArchived(BrokerNode node, LongConsumer localFrom) {
        node.view().partitions().get(replica(node, TIERED).id()).whileLeading(leader -> {
            var archive = leader.machine().archive();
            if (archive.localBytes() == 0 && !archive.hasUnarchived()) {
                localFrom.accept(archive.localFrom());
            }
        });
    }

    private static void writeTails(RaftMqClient client) {
        List<Message> messages = new ArrayList<>();
        for (int i = 0; i < BLOCKED_MESSAGES; i++) {
            for (String group : i < DUE_MESSAGES ? List.of("a", "b", DUE) : List.of("a", "b")) {
                messages.add(Message.builder(FIFO.topic())
                        .messageGroup(group)
                        .body(group + i)
                        .build());
            }
        }
        try (Producer producer = client.producer();
                SimpleConsumer consumer = fifoConsumer(client)) {
            producer.sendBatch(messages.subList(0, 3));
            List<MessageView> heads = Stream.generate(() -> ClusterContent.receive(consumer))
                    .limit(3)
                    .toList();
            producer.sendBatch(messages.subList(3, messages.size()));
            Deadline.await(
                    ReleaseNodes.PATIENCE,
                    () -> {
                        assertThat(consumer.receive(1, Duration.ofHours(1), Duration.ZERO))
                                .isEmpty();
                        return outstanding(client) == messages.size();
                    },
                    () -> "all messages to be parked");
            // Shortest tail first, so that the table is still half full at each retry.
            consumer.retry(heads.get(2), Duration.ofMillis(100));
            consumer.retry(heads.get(1), ClusterContent.RETRY_DELAY);
        }
    }

    /** The number of tails in the node's stored state. */
    static int tails(BrokerNode node) {
        List<byte[]> rows = new ArrayList<>();
        SpillId first = new SpillId(0, 0);
        replica(node, FIFO)
                .state()
                .scan(SpillLayout.TAIL.key(first), SpillLayout.TAIL_RUN.key(first), (key, value) -> rows.add(key));
        return rows.size();
    }

    /** Checks that the due message group arrives in order, and that the others still wait. */
    static void consumeTail(RaftMqClient client) {
        try (SimpleConsumer consumer = fifoConsumer(client)) {
            for (int i = 0; i < DUE_MESSAGES; i++) {
                MessageView message = ClusterContent.receive(consumer);
                assertThat(message.bodyAsString()).isEqualTo(DUE + i);
                consumer.ack(message);
            }
        }
        assertThat(outstanding(client)).isEqualTo(2 * BLOCKED_MESSAGES);
    }

    /** Waits until the standby has all entries of the metadata, and of each partition that wants a copy. */
    static void awaitStandby(Admin admin) {
        SiteCalls sites = SiteCalls.of(admin);
        Deadline.await(
                ReleaseNodes.PATIENCE,
                () -> {
                    SiteStatus status = sites.status();
                    return isCurrent(status.metadata())
                            && status.partitions().stream()
                                    .allMatch(copy -> copy.state() == SiteStatus.State.OFF || isCurrent(copy));
                },
                () -> "the standby to catch up: " + sites.status());
    }

    private static boolean isCurrent(SiteStatus.Copy copy) {
        return copy.state() == SiteStatus.State.COMPLETE && Objects.equals(copy.lagBytes(), 0L);
    }

    private static long outstanding(RaftMqClient client) {
        return client.admin().groupProgress(FIFO.topic(), FIFO.topic()).get(0).outstanding();
    }

    private static RaftGroup replica(BrokerNode node, TopicPartition partition) {
        return node.view()
                .store()
                .group(node.view()
                        .meta()
                        .image()
                        .topic(partition.topic())
                        .orElseThrow()
                        .group(0))
                .orElseThrow();
    }

    private static SimpleConsumer fifoConsumer(RaftMqClient client) {
        return client.simpleConsumer(SimpleConsumerOptions.builder(FIFO.topic())
                .subscribe(FIFO.topic())
                .startFrom(StartFrom.earliest())
                .build());
    }
}
