package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.meta.record.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the ledger counts as filtered when the members of a classic group fetch the same offsets with different filters. */
@Tag("cluster")
class FilteredLedgerTest {
    private static SingleNode single;
    private static Orders orders;

    private String name;
    private long uid;
    private boolean split;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        single = SingleNode.start(Nodes.config(1, dir, Map.of()));
        Nodes.await("the feature level", () -> apiOf(single.node).image().featureLevel() == FeatureLevel.SUPPORTED);
        orders = Orders.at(single.node);
    }

    @AfterAll
    static void stop() throws Exception {
        orders.close();
        single.close();
    }

    @Test
    void aFormerOwnersLongPollDoesNotFilterWhatTheNewOwnerReceived() throws Exception {
        create("handover", "refunded", "viewed");
        byte[] longPoll = fetching("paid", 0).setMaxWaitMs(30_000).build().toByteArray();
        single.probe.send(WireProbe.frame(ApiKey.FETCH.id(), 0, Integer.MAX_VALUE, longPoll, new byte[0]));
        assertThat(fetch("paid || refunded", 0)).isEqualTo(2);
        send("paid");
        assertThat(single.probe.read().as(FetchResponse.parser()).getNextOffset())
                .isEqualTo(3);

        commit("paid || refunded", 3);

        assertThat(parts()).isEqualTo("{COMMITTED=2, FILTERED=1}");
    }

    @Test
    void filtersThatReadSideBySideFilterOnlyWhatNoneOfThemReceived() throws Exception {
        split = true;
        create("split", "paid", "viewed", "refunded", "viewed");
        assertThat(fetch("paid", 0)).isEqualTo(4);
        send("viewed", "paid", "refunded");
        assertThat(fetch("refunded", 0)).isEqualTo(7);
        assertThat(fetch("paid", 4)).isEqualTo(7);

        commit("paid", 7);

        assertThat(parts()).isEqualTo("{COMMITTED=4, FILTERED=3}");
    }

    @Test
    void aLaterFilterDropsWhatAnEarlierOneLeftUncommitted() throws Exception {
        create("narrowed", "refunded", "viewed", "paid");
        assertThat(fetch("paid || refunded", 0)).isEqualTo(3);
        assertThat(fetch("paid", 0)).isEqualTo(3);

        commit("paid", 3);

        assertThat(parts()).isEqualTo("{COMMITTED=1, FILTERED=2}");
    }

    private void create(String topicAndGroup, String... tags) throws Exception {
        name = topicAndGroup;
        uid = single.createTopic(name);
        send(tags);
    }

    private void send(String... tags) {
        try (Producer producer = orders.client().producer()) {
            for (String tag : tags) {
                producer.send(Message.builder(name).tag(tag).body(tag).build());
            }
        }
    }

    /** Each filter has one member, which is named after it. */
    private FetchRequest.Builder fetching(String filter, long offset) {
        FetchRequest.Builder request =
                FetchRequest.newBuilder().setTopicUid(uid).setOffset(offset).setFilter(filter);
        request.getFenceBuilder()
                .setGroup(name)
                .getClassicBuilder()
                .setClientId(filter)
                .setFilters(filters(filter));
        return request;
    }

    /** Fetches to the end of the queue, and returns that offset. */
    private long fetch(String filter, long offset) throws IOException {
        FetchResponse response =
                single.ask(ApiKey.FETCH, fetching(filter, offset).build()).as(FetchResponse.parser());
        long next = response.getNextOffset();
        return next < response.getEndOffset() ? fetch(filter, next) : next;
    }

    private void commit(String filter, long offset) throws IOException {
        ClassicQueueRequest request = ClassicQueueRequest.newBuilder()
                .setGroup(name)
                .setTopicUid(uid)
                .setClientId(filter)
                .setFilters(filters(filter))
                .setAction(ClassicAction.CLASSIC_ADVANCE)
                .setOffset(offset)
                .build();
        assertThat(single.ask(ApiKey.CLASSIC_QUEUE, request).failed()).isFalse();
    }

    private ClassicFilters filters(String own) {
        return ClassicFilters.newBuilder()
                .setOwn(own.hashCode())
                .setSplit(split)
                .build();
    }

    private String parts() {
        GroupLedger ledger = orders.client().admin().groupLedger(name, List.of(name), Duration.ofMinutes(1));
        return ledger.counts().parts().toString();
    }
}
