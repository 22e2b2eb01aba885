package io.raftmq.rocketmq.combination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.GroupLedger.Part;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.grpc.ClientSettings;
import io.raftmq.rocketmq.grpc.Fixture;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.apis.consumer.LitePushConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;

/** Lite topics keep their messages, positions and subscribers. */
final class LiteCase extends SurvivalCase {
    private final List<String> ofFirst = new CopyOnWriteArrayList<>();
    private List<String> subscribers;

    LiteCase() {
        super("lite", 2);
    }

    @Override
    void prepare() throws Exception {
        admin().createTopic(name, partitions, TopicSettings.defaults());
        admin().setLiteTopics(name, true);
        admin().alterLiteSettings(name, LiteGroupSettings.boundTo(name));
        LitePushConsumer first = keep(LiteMembers.connect(site, name, ofFirst::add));
        first.subscribeLite("kept");
        first.subscribeLite("left");
        sendAll("unread 1", "kept 1", "left 1", "abandoned 1");
        awaitLedger(Part.ACKNOWLEDGED, 2, 2);
        first.unsubscribeLite("left");
        sendAll("left 2", "unread 2");
        subscribers = admin().describeLiteTopic(name, "kept").subscribers();
        assertThat(subscribers).hasSize(1);
    }

    @Override
    void verify() throws Exception {
        assertThat(admin().describeLiteTopic(name, "kept").subscribers()).isEqualTo(subscribers);
        awaitLedger(Part.ACKNOWLEDGED, 2, 4);
        sendAll("left 3", "unread 3");
        List<String> ofSecond = new CopyOnWriteArrayList<>();
        LitePushConsumer second = keep(LiteMembers.connect(site, name, ofSecond::add));
        second.subscribeLite("left");
        awaitLedger(Part.ACKNOWLEDGED, 4, 4);
        second.subscribeLite("unread");
        awaitLedger(Part.ACKNOWLEDGED, 7, 1);
        assertThat(ofFirst).containsExactlyInAnyOrder("kept 1", "left 1");
        assertThat(ofSecond).containsExactly("left 2", "left 3", "unread 1", "unread 2", "unread 3");
        close();
    }

    /** A body's first word is its lite topic. */
    private void sendAll(String... bodies) throws Exception {
        try (Producer producer = Fixture.PROVIDER
                .newProducerBuilder()
                .setClientConfiguration(
                        ClientSettings.grpc(site.grpcEndpoints()).build())
                .build()) {
            for (String body : bodies) {
                producer.send(Fixture.PROVIDER
                        .newMessageBuilder()
                        .setTopic(name)
                        .setLiteTopic(body.substring(0, body.indexOf(' ')))
                        .setBody(body.getBytes(UTF_8))
                        .build());
            }
        }
    }
}
