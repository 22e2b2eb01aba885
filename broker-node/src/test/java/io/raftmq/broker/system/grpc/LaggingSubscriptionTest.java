package io.raftmq.broker.system.grpc;

import static io.raftmq.broker.NodeInternals.apiOf;
import static io.raftmq.broker.NodeInternals.servicesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.netty.channel.EventLoop;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.GroupStart;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.lease.Demand;
import io.raftmq.broker.gateway.common.lease.LeaseClient;
import io.raftmq.broker.gateway.common.lease.LeaseConsumer;
import io.raftmq.broker.gateway.common.lease.Profile;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.FetchOffsetRequest;
import io.raftmq.client.wire.proto.LeaseTerms;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.StartFrom;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.SubscribeResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A partition's leader may learn of a new member's filter later than that member's first request arrives. */
@Tag("cluster")
class LaggingSubscriptionTest {
    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(1, Map.of());

    private static long uid;

    @BeforeAll
    static void start() throws Exception {
        uid = cluster.createTopic("orders", 1);
        cluster.produce(uid, 0);
        Nodes.await(
                "the feature level",
                () -> apiOf(cluster.node(1)).image().featureLevel() >= FeatureLevel.MEMBER_SUBSCRIPTIONS);
    }

    @Test
    void aStartingConsumerIsToldToWait() throws Exception {
        ReceiveRequest.Builder ahead =
                ReceiveRequest.newBuilder().setGroup("billing").setTopicUid(uid).setSubscriptionVersion(Long.MAX_VALUE);

        assertThat(cluster.ask(ApiKey.RECEIVE, ahead.build()).code()).isEqualTo(ErrorCode.BUSY);
        assertThat(cluster.ask(ApiKey.RECEIVE, ahead.setWatch(true).build()).code())
                .isEqualTo(ErrorCode.NOT_READY);
    }

    @Test
    void aStartingOwnerIsToldToWait() throws Exception {
        long version = subscribe("owners", "a").getVersion();
        FetchOffsetRequest.Builder request =
                FetchOffsetRequest.newBuilder().setGroup("owners").setTopicUid(uid);

        assertThat(cluster.ask(
                                ApiKey.FETCH_OFFSET,
                                request.setSubscriptionVersion(version + 1).build())
                        .code())
                .isEqualTo(ErrorCode.NOT_READY);
        assertThat(cluster.askUntilDecided(
                                ApiKey.FETCH_OFFSET,
                                request.setSubscriptionVersion(version).build())
                        .failed())
                .isFalse();
    }

    @Test
    void aMemberLearnsOfOtherFilters() throws Exception {
        assertThat(subscribe("mixed", "a").getOtherFilters()).isFalse();
        assertThat(subscribe("mixed", "b").getOtherFilters()).isTrue();
    }

    @Test
    void theFirstReceiveWithEachFilterWaitsForTheLeaders() throws Exception {
        subscribe("workers", "a");
        GatewayServices node = servicesOf(cluster.node(1));
        Worker worker = new Worker(node, 0);
        GroupStart start = new GroupStart(StartFrom.START_EARLIEST, 0, false);
        LeaseConsumer consumer =
                new LeaseConsumer(worker, "workers", new Profile(start, LeaseTerms.TERMS_DEFAULT, 1 << 20, 0, true, 0));

        for (String filter : List.of("b", "c")) {
            assertThat(worker.receive(consumer, filter)).startsWith("leader knows", "receive");
            assertThat(worker.receive(consumer, filter)).containsOnly("receive");
        }
        assertThat(worker.timeouts())
                .as("a slow leader gets as long as the client waits")
                .allMatch(timeout -> timeout.toMinutes() > 0);
    }

    @Test
    void aFirstReceiveWaitsForANodeWhoseMetadataLags() throws Exception {
        Worker worker = new Worker(servicesOf(cluster.node(1)), 2);

        assertThat(worker.receive(consumer(worker, "lagging"), "*")).contains("receive");
    }

    @Test
    void aFirstReceiveWaitsForTheMetadataAsLongAsItWouldForAMessage() throws Exception {
        Worker worker = new Worker(servicesOf(cluster.node(1)), 12);

        assertThat(worker.receive(consumer(worker, "patient"), "*", 60_000)).contains("receive");
    }

    @Test
    void aReceiveFailsIfTheMetadataLagsBeyondItsWait() {
        Worker worker = new Worker(servicesOf(cluster.node(1)), Integer.MAX_VALUE);

        assertThatThrownBy(() -> worker.receive(consumer(worker, "hasty"), "*", 1_000))
                .hasRootCauseMessage("timed out");
        assertThat(Integer.MAX_VALUE - worker.failingCatchUps().get())
                .as("attempts, which fail at once in an outage")
                .isLessThan(20);
    }

    private static LeaseConsumer consumer(Worker worker, String group) {
        GroupStart start = new GroupStart(StartFrom.START_EARLIEST, 0, false);
        return new LeaseConsumer(worker, group, new Profile(start, LeaseTerms.TERMS_DEFAULT, 1 << 20, 17, false, 0));
    }

    private static SubscribeResponse subscribe(String group, String filter) throws Exception {
        SubscribeRequest.Builder request =
                SubscribeRequest.newBuilder().setGroup(group).setMember(filter);
        request.addSubscriptionsBuilder().setTopic("orders").setFilter(filter);
        return cluster.askUntilDecided(ApiKey.SUBSCRIBE, request.build()).as(SubscribeResponse.parser());
    }

    /** Records when a watch ends and when a receive begins. Its metadata stands still while catch-ups fail. */
    private record Worker(
            String id,
            GatewayServices node,
            EventLoop loop,
            List<String> events,
            List<Duration> timeouts,
            AtomicInteger failingCatchUps,
            MetadataImage initial)
            implements LeaseClient {
        Worker(GatewayServices node, int failingCatchUps) {
            this(
                    "worker",
                    node,
                    node.loops().next(),
                    new CopyOnWriteArrayList<>(),
                    new CopyOnWriteArrayList<>(),
                    new AtomicInteger(failingCatchUps),
                    node.api().image());
        }

        @Override
        public MetadataImage image() {
            return failingCatchUps.get() > 0 ? initial : LeaseClient.super.image();
        }

        @Override
        public CompletableFuture<MetadataImage> catchUp() {
            return failingCatchUps.getAndDecrement() > 0
                    ? CompletableFuture.failedFuture(new CallFailedException(ErrorCode.NOT_META_LEADER, "timed out"))
                    : LeaseClient.super.catchUp();
        }

        List<String> receive(LeaseConsumer consumer, String filter) throws Exception {
            return receive(consumer, filter, 0);
        }

        List<String> receive(LeaseConsumer consumer, String filter, long waitMs) throws Exception {
            events.clear();
            Demand demand = new Demand(Map.of("orders", filter), 1, 1, 60_000, waitMs, 120_000);
            loop.submit(() -> consumer.receive(demand, () -> true, null))
                    .get()
                    .result()
                    .get();
            return events;
        }

        @Override
        public @Nullable Principal user() {
            return null;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public <T extends Message> CompletableFuture<Response<T>> call(Request<T> request) {
            return node.callAsNode(loop, request);
        }

        @Override
        public <T extends Message> CompletableFuture<Response<T>> poll(Request<T> request, BooleanSupplier wanted) {
            if (((ReceiveRequest) request.header()).getWatch()) {
                return call(request).whenComplete((response, thrown) -> events.add("leader knows"));
            }
            events.add("receive");
            timeouts.add(request.timeout());
            return call(request);
        }
    }
}
