package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GatewayContent;
import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.client.Admin;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.LiteTopicDescription;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** What a release's cluster holds besides {@link Level4Content} from 0.4.0 on. */
final class Level5Content {
    /** A parent of lite topics, with a backlog limit. Its group has the same name, and has consumed one message. */
    private static final String SESSIONS = "sessions";

    /** Has a timer with a key and a delay, which has replaced another. */
    private static final TopicPartition REMINDERS = new TopicPartition("reminders", 0);

    static final List<String> TOPICS = List.of(SESSIONS, REMINDERS.topic());

    /** Has a canary property, and the defaults of another release. */
    private static final String GRAY = "gray";

    private static final String TIMER_KEY = "order-1";
    private static final long BACKLOG_LIMIT = 1_000;
    private static final int DELAY_DAYS = 200;

    private Level5Content() {}

    static void write(RaftMqClient client, ReleaseNodes nodes) throws Exception {
        Admin admin = client.admin();
        for (String topic : TOPICS) {
            admin.createTopic(topic, 1, TopicSettings.defaults().withRetention(Duration.ofMillis(-1)));
        }
        admin.setLiteTopics(SESSIONS, true);
        admin.setBacklogLimit(SESSIONS, BACKLOG_LIMIT);
        admin.alterLiteSettings(SESSIONS, LiteGroupSettings.boundTo(SESSIONS).withExclusive(true));
        admin.setCanaryProperty(GRAY, "env");
        admin.alterGroup(GRAY, GroupSettings.unchanged().withDefaults("0.2.0"));
        nodes.run("config", "set", "rocketmq.namespaces=true");
        try (Producer producer = client.producer()) {
            for (String body : List.of("a1", "b1", "a2")) {
                producer.send(Message.builder(SESSIONS)
                        .liteTopic(body.substring(0, 1))
                        .body(body)
                        .build());
            }
            remind(producer, 100);
            remind(producer, DELAY_DAYS);
        }
        assertThat(consumeSession(admin, nodes)).isEqualTo("a1");
        Deadline.await(
                ReleaseNodes.PATIENCE,
                () -> nodes.node(1).view().meta().image().cluster().tierClaim().confirmed() > 0,
                () -> "a stamp in the tier's store");
    }

    static void find(RaftMqClient client, ReleaseNodes nodes) {
        Admin admin = client.admin();
        assertThat(admin.hasLiteTopics(SESSIONS)).isTrue();
        assertThat(admin.backlogLimit(SESSIONS)).isEqualTo(BACKLOG_LIMIT);
        assertThat(admin.liteSettings(SESSIONS).orElseThrow().exclusive()).isTrue();
        assertThat(admin.describeLiteTopic(SESSIONS, "a"))
                .extracting(LiteTopicDescription::messages, LiteTopicDescription::offset, LiteTopicDescription::waiting)
                .containsExactly(2L, 2L, 1L);
        assertThat(admin.groupCanaries(GRAY).property()).isEqualTo("env");
        assertThat(admin.describeGroup(GRAY).orElseThrow().settings().defaults())
                .isEqualTo("0.2.0");
        assertThat(nodes.run(0, "config", "get", "rocketmq.namespaces")).contains("true");
        awaitOnlyReminder(admin, DELAY_DAYS);
    }

    /** Checks that the lite group continues at its position, and that the timer key still finds its timer. */
    static void carryOn(RaftMqClient client, ReleaseNodes nodes) throws Exception {
        assertThat(consumeSession(client.admin(), nodes)).isEqualTo("a2");
        try (Producer producer = client.producer()) {
            remind(producer, 10);
        }
        awaitOnlyReminder(client.admin(), 10);
        assertThat(client.admin().cancelTimers(REMINDERS.topic(), TIMER_KEY)).isOne();
    }

    private static String consumeSession(Admin admin, ReleaseNodes nodes) throws Exception {
        try (GatewayContent gateways = new GatewayContent(nodes.node(2), admin)) {
            return gateways.consumeLite(SESSIONS, "a");
        }
    }

    private static void remind(Producer producer, int days) {
        producer.send(Message.builder(REMINDERS.topic())
                .timerKey(TIMER_KEY)
                .delay(Duration.ofDays(days).plusHours(12))
                .body("reminder")
                .build());
    }

    /** The partition first has to leave the fixture's date. */
    private static void awaitOnlyReminder(Admin admin, long days) {
        Deadline.await(
                ReleaseNodes.PATIENCE,
                () -> admin.timers(REMINDERS, null, 10).stream()
                        .map(timer -> Duration.between(Instant.now(), timer.deliverAt())
                                .toDays())
                        .toList()
                        .equals(List.of(days)),
                () -> "one timer that is due in " + days + " days: " + admin.timers(REMINDERS, null, 10));
    }
}
