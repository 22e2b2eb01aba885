package io.raftmq.client.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Await;
import io.raftmq.client.ClaimKey;
import io.raftmq.client.ClaimResult;
import io.raftmq.client.ClaimStatus;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Connections;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.SettleClaimRequest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClaimRenewalTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final ClientOptions options =
            ClientOptions.builder(cluster.bootstrap()).build();
    private final ClientThreads threads = new ClientThreads("test", 1);
    private final Connections connections = new Connections(options, threads);
    private final Map<String, Integer> renewals = new ConcurrentHashMap<>();

    @AfterEach
    void close() {
        connections.close();
        threads.close();
        cluster.close();
    }

    private Runnable begin(String key) {
        Routes routes = new Routes(connections, options);
        LeaderCalls leaders = new LeaderCalls(routes, connections, threads, options.requestTimeout());
        Duration lease = Duration.ofSeconds(1);
        return ClaimRenewal.begin(
                new ClaimCalls(leaders, routes, options.requestTimeout()),
                threads,
                new ClaimResult(new ClaimKey("t", "g", key), ClaimStatus.GRANTED, 1, lease),
                IdempotentOptions.byKey("g").withLease(lease));
    }

    @Test
    void aClaimIsRenewedOnAfterAFailureUnlessItIsLost() {
        cluster.createTopic("t", 1);
        cluster.broker(1).script(frame -> {
            if (frame.api() != ApiKey.SETTLE_CLAIM) {
                return null;
            }
            String key = frame.header(SettleClaimRequest.parser()).getKey();
            renewals.merge(key, 1, Integer::sum);
            return Fault.refuse(key.equals("lost") ? ErrorCode.CLAIM_LOST : ErrorCode.MALFORMED);
        });
        begin("lost");
        Runnable stop = begin("held");
        Await.until("tried on", () -> renewals.getOrDefault("held", 0) >= 4 && renewals.containsKey("lost"));
        stop.run();
        assertThat(renewals).containsEntry("lost", 1);
    }
}
