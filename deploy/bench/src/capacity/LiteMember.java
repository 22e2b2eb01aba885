package capacity;

import com.google.protobuf.Message;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.ClientTls;
import io.raftmq.client.net.Connections;
import io.raftmq.client.routing.ClusterCalls;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.Lease;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.Subscription;
import io.raftmq.client.wire.proto.SyncLiteRequest;
import java.time.Duration;
import java.util.List;

/** A lite consumer of a session's topic. It sends the native requests that the gRPC gateway would. */
final class LiteMember implements AutoCloseable {
    private static final String ID = "bench";
    private static final Duration POLL = Duration.ofSeconds(1);

    private final Session session;
    private final String group;
    private final ClientThreads threads = new ClientThreads("lite", 1);
    private final Connections connections;
    private final LeaderCalls leaders;
    private final long topicUid;
    private final long version;

    LiteMember(Session session, String group) {
        this.session = session;
        this.group = group;
        ClientOptions options = ClientOptions.builder(session.nodes.bootstrap()).build();
        connections = new Connections(options, ClientTls.of(options), threads);
        Routes routes = new Routes(connections, options);
        leaders = new LeaderCalls(routes, connections, threads, session.timeout);
        topicUid = session.admin.describeTopic(session.name).orElseThrow().uid();
        SubscribeRequest join = SubscribeRequest.newBuilder()
                .setGroup(group).setMember(ID).addSubscriptions(Subscription.newBuilder().setTopic(session.name)).build();
        Blocking.await(new ClusterCalls(routes, connections, threads).call(ApiKey.SUBSCRIBE, join, session.timeout));
        version = session.admin.describeGroup(group).orElseThrow().subscriptionVersion();
    }

    void sync(SyncLiteRequest.Action action, List<String> names) {
        call(ApiKey.SYNC_LITE, SyncLiteRequest.newBuilder()
                .setGroup(group).setTopicUid(topicUid).setMember(ID).setSubscriptionVersion(version)
                .setAction(action).addAllLiteTopics(names).build());
    }

    /** Receives and acknowledges so many messages, at most {@code perLiteTopic} of each at a time. */
    void consume(long count, int perLiteTopic) {
        ReceiveRequest receive = ReceiveRequest.newBuilder()
                .setGroup(group).setTopicUid(topicUid).setMember(ID).setSubscriptionVersion(version)
                .setLite(true).setMaxMessages(1_000).setLaneRun(perLiteTopic).setMaxWaitMs((int) POLL.toMillis()).build();
        long start = System.nanoTime();
        long received = 0;
        while (received < count && System.nanoTime() - start < session.timeout.toNanos()) {
            AckRequest.Builder ack = AckRequest.newBuilder().setGroup(group).setTopicUid(topicUid);
            for (Lease lease : call(ApiKey.RECEIVE, receive).getLeasesList()) {
                ack.addRunsBuilder().setFirstOffset(lease.getFirstOffset()).setCount(lease.getCount()).setLeaseId(lease.getLeaseId());
                received += lease.getCount();
            }
            if (ack.getRunsCount() > 0) {
                call(ApiKey.ACK, ack.build());
            }
        }
        Load.expect("messages of the subscribed lite topics", count, received);
    }

    private <Q extends Message, T extends Message> T call(ApiKey<Q, T> api, Q request) {
        return Blocking.await(leaders.call(new LeaderCalls.Ask<>(session.name, 0, api, uid -> request, POLL, session.timeout, () -> true))).header();
    }

    @Override
    public void close() {
        connections.close();
        threads.close();
    }
}
