package io.raftmq.rocketmq.delivery;

import static io.raftmq.rocketmq.grpc.Fixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.rocketmq.Broker;
import io.raftmq.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.common.UtilAll;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Priorities across a topic's queues. How much a consumer prefetches depends on time, so these tests need virtual time. */
class PriorityTest {
    private static final int QUEUES = 8;

    private static Broker broker;
    private static Site site;

    private final String topic = Site.name("jobs");

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Simulation.isActive());
        broker = Broker.start("priorities", 3);
        site = new Site(broker);
    }

    @AfterAll
    static void stop() {
        try (Broker nodes = broker;
                Site clients = site) {
            broker = null;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NATIVE", "GRPC", "HTTP", "POP"})
    void urgentMessagesInOneQueueOvertakeTheBacklogOfTheOthers(Library library) throws Exception {
        broker.raftmq("topic", "create", topic, "--partitions=" + QUEUES);
        String group = Site.name("workers");
        List<String> got = new CopyOnWriteArrayList<>();
        Member member = new Member(site.declare(group, 1), Map.of(topic, "*"), Site.name("member"), body -> {
            // The queues notice the resume up to 500 ms apart.
            // A faster listener would make room for further receives meanwhile.
            UtilAll.sleep(20);
            return got.add(body);
        });
        try (var unused = library.start(site, member)) {
            send(0, 0, 1);
            await("the first message", () -> !got.isEmpty());
            site.nativeClient().admin().pauseGroup(group);
            Thread.sleep(2_000);
            for (int queue = 0; queue < QUEUES; queue++) {
                send(queue, 0, 100);
            }
            send(3, 7, 130);
            site.nativeClient().admin().resumeGroup(group);
            await("the urgent messages", () -> Collections.frequency(got, "7") >= 130);
        }
        assertThat(got.lastIndexOf("7") - 130)
                .as("routine messages before the last urgent one: at most a receive from each queue")
                .isLessThanOrEqualTo(QUEUES * 32);
    }

    @Test
    void receivesFollowThePrioritiesOfAllQueuesAndNoticeMoreUrgentOnes() throws Exception {
        broker.raftmq("topic", "create", topic, "--partitions=" + QUEUES);
        for (int queue = 0; queue < QUEUES; queue++) {
            send(queue, 0, 20);
            send(queue, 1 + queue % 3, 5 + queue);
        }
        List<Integer> got = new ArrayList<>();
        try (SimpleConsumer consumer = site.nativeClient()
                .simpleConsumer(SimpleConsumerOptions.builder(Site.name("workers"))
                        .subscribe(topic)
                        .startFrom(StartFrom.earliest())
                        .build())) {
            int first = receive(consumer).size(); // it shows the consumer that the topic has priorities
            send(0, 9, 2);
            Thread.sleep(200);
            assertThat(receive(consumer)).containsExactly(9, 9);
            for (List<Integer> next = receive(consumer); !next.isEmpty(); next = receive(consumer)) {
                got.addAll(next);
            }
            assertThat(got).hasSize(QUEUES * 20 + 68 - first).isSortedAccordingTo(Collections.reverseOrder());
        }
    }

    private static List<Integer> receive(SimpleConsumer consumer) {
        return consumer.receive(16, Duration.ofHours(1), Duration.ofSeconds(1)).stream()
                .map(MessageView::priority)
                .toList();
    }

    private void send(int queue, int priority, int count) {
        Message message = Message.builder(topic)
                .partition(queue)
                .priority(priority)
                .body(Integer.toString(priority))
                .build();
        try (Producer producer = site.nativeClient().producer()) {
            producer.sendBatch(Collections.nCopies(count, message));
        }
    }
}
