package io.raftmq.spring;

import io.raftmq.client.ClusterDescription;
import io.raftmq.client.RaftMqClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;

/** Reports UP if a node answers in time and knows a leader of the metadata group, but UNKNOWN while listeners stand by. */
final class RaftMqHealthIndicator implements HealthIndicator {
    private final RaftMqClient client;
    private final Duration timeout;
    private final Supplier<List<String>> supersededGroups;

    /** The client retries for longer than a probe may take, so probes share the request in flight. */
    private @Nullable CompletableFuture<ClusterDescription> request;

    RaftMqHealthIndicator(RaftMqClient client, Duration timeout, Supplier<List<String>> supersededGroups) {
        this.supersededGroups = supersededGroups;
        this.client = client;
        this.timeout = timeout;
    }

    @Override
    public Health health() {
        try {
            ClusterDescription cluster = describe().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return (cluster.metaLeader() >= 0 ? reachable() : down("the metadata group has no leader"))
                    .withDetail("clusterId", cluster.clusterId())
                    .withDetail("nodes", cluster.nodes().size())
                    .withDetail(
                            "aliveNodes",
                            cluster.nodes().stream()
                                    .filter(ClusterDescription.Node::alive)
                                    .count())
                    .build();
        } catch (TimeoutException e) {
            return down("the cluster did not answer within " + timeout.toMillis() + " ms")
                    .build();
        } catch (ExecutionException e) {
            return down(String.valueOf(e.getCause())).build();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Health.unknown().build();
        }
    }

    /** Not DOWN: that would take all older instances out of service as soon as a deployment begins. */
    private Health.Builder reachable() {
        List<String> superseded = supersededGroups.get();
        return superseded.isEmpty() ? Health.up() : Health.unknown().withDetail("supersededGroups", superseded);
    }

    private static Health.Builder down(String reason) {
        return Health.down().withDetail("error", reason);
    }

    private synchronized CompletableFuture<ClusterDescription> describe() {
        if (request == null || request.isDone()) {
            request = CompletableFuture.supplyAsync(() -> client.admin().describeCluster(), task -> {
                Thread thread = new Thread(task, "raftmq-health");
                thread.setDaemon(true);
                thread.start();
            });
        }
        return request;
    }
}
