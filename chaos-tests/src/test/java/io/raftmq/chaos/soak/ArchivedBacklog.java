package io.raftmq.chaos.soak;

import static io.raftmq.chaos.tier.TierProbe.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.cluster.Pace;
import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.chaos.workload.Topics;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A topic that is in no local log or cache, with a pull consumer and a shared group that first want it during an outage. */
final class ArchivedBacklog implements AutoCloseable {
    private static final int MESSAGES = 10;
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final Duration LEASE = Duration.ofSeconds(45);

    private final RaftMqClient client;
    private final String name;
    private final TopicPartition partition;
    private final Producer producer;
    private final PullConsumer reader;
    private final SimpleConsumer member;
    private int sent;

    /** @param name of the topic and the group */
    ArchivedBacklog(RaftMqClient client, TierProbe probe, String name) throws Exception {
        this.client = client;
        this.name = name;
        partition = new TopicPartition(name, 0);
        Topics.create(client, name, 1);
        client.admin().alterTopic(name, 1, TierProbe.ARCHIVE_AT_ONCE);
        client.admin().alterGroup(name, GroupSettings.unchanged().withMaxAttempts(3));
        producer = client.producer(
                ProducerOptions.builder().deliveryTimeout(TIMEOUT).build());
        while (sent < MESSAGES) {
            send();
        }
        try (Pace.Wait wait = Pace.waiting()) {
            probe.awaitArchived(name);
        }
        reader = client.pullConsumer(PullConsumerOptions.defaults());
        member = client.simpleConsumer(SimpleConsumerOptions.builder(name)
                .subscribe(name)
                .startFrom(StartFrom.earliest())
                .build());
    }

    int leader() {
        int[] leader = {0};
        Pace.await(
                TIMEOUT,
                () -> (leader[0] = Topics.partitions(client, name).get(0).leader()) > 0,
                () -> "a leader of " + name);
        return leader[0];
    }

    /** The archive's consumers get nothing and keep their positions, while the partition's tail is written and read. */
    void checkDuringOutage() {
        if (reader.assignment().isEmpty()) {
            assign(reader, 0);
        }
        assertThat(poll(reader)).isEmpty();
        assertThat(receive()).isEmpty();

        try (PullConsumer tail = client.pullConsumer(PullConsumerOptions.defaults())) {
            int offset = sent;
            send();
            assign(tail, offset);
            readToEnd(tail, offset);
        }

        assertThat(reader.position(partition)).isZero();
        assertThat(client.admin().groupProgress(name, name)).allSatisfy(progress -> {
            assertThat(progress.offset()).isNotPositive();
            assertThat(progress.outstanding()).isZero();
        });
    }

    /** The same consumers get everything. */
    void checkAfterOutage() {
        readToEnd(reader, 0);
        Set<String> received = new HashSet<>();
        Pace.await(
                TIMEOUT,
                () -> {
                    for (MessageView message : receive()) {
                        received.add(message.bodyAsString());
                        member.ack(message);
                    }
                    return received.size() >= sent;
                },
                () -> "group " + name + " receives " + sent + " messages; it has " + received);
        assertThat(received).hasSameElementsAs(bodiesFrom(0));
        assertThat(client.admin().countDeadLetters(name, DeadLetterFilter.all()))
                .isZero();
    }

    private void send() {
        producer.send(Message.builder(name).body(Integer.toString(sent++)).build());
    }

    private List<String> bodiesFrom(int offset) {
        return IntStream.range(offset, sent).mapToObj(Integer::toString).toList();
    }

    private void assign(PullConsumer consumer, int offset) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, offset);
    }

    private void readToEnd(PullConsumer consumer, int offset) {
        List<String> bodies = new ArrayList<>();
        Pace.await(
                TIMEOUT,
                () -> {
                    poll(consumer).forEach(message -> bodies.add(message.bodyAsString()));
                    return consumer.position(partition) >= sent;
                },
                () -> name + " is read from offset " + offset + "; so far " + bodies);
        assertThat(bodies).isEqualTo(bodiesFrom(offset));
    }

    private List<MessageView> receive() {
        return emptyIfRetryable(() -> member.receive(4, LEASE, WAIT));
    }

    private static List<MessageView> poll(PullConsumer consumer) {
        return emptyIfRetryable(() -> consumer.poll(WAIT));
    }

    private static List<MessageView> emptyIfRetryable(Supplier<List<MessageView>> read) {
        try {
            return read.get();
        } catch (RaftMqException e) {
            if (!e.retryable()) {
                throw e;
            }
            return List.of();
        }
    }

    @Override
    public void close() {
        try (producer;
                reader) {
            member.close();
        }
    }
}
