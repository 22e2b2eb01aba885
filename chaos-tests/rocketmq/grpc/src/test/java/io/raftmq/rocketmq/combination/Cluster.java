package io.raftmq.rocketmq.combination;

import io.raftmq.chaos.tier.TestStore;
import io.raftmq.client.Admin;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.BrokerRaft;
import io.raftmq.rocketmq.delivery.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** A history's nodes and object store, and the clients that administer them. */
final class Cluster implements AutoCloseable {
    static final int SEGMENT_BYTES = 16 << 20;
    private static final Duration RAFT_CHECK_INTERVAL = Duration.ofMillis(50);

    final Plan plan;
    final Timeline timeline;
    final TestStore store;
    final Broker broker;
    final BrokerRaft raft;

    /** The nodes that a load balancer would use: those of the active site that are not being stopped. */
    final List<Integer> serving = new CopyOnWriteArrayList<>();

    private final Map<Integer, Duration> clockErrors = new ConcurrentHashMap<>();

    private volatile Site site;
    private int storeOutages;

    Cluster(Plan plan, Timeline timeline, Path dir) throws Exception {
        this.plan = plan;
        this.timeline = timeline;
        store = TestStore.directory(dir);
        // Periodic work is more frequent than shipped, so that a history of minutes meets it. No timeout is changed.
        List<String> settings = new ArrayList<>(List.of(
                "node.loops=" + plan.loops(),
                "log.segment.bytes=" + SEGMENT_BYTES,
                "retention.check=2s",
                "state.check.interval=20s",
                "rocketmq.transaction-check-interval=5s",
                "rocketmq.delay-levels=1s" + " 2s".repeat(17)));
        if (plan.smallLog()) {
            settings.add("log.max.bytes=" + 4 * SEGMENT_BYTES);
        }
        if (plan.tier()) {
            settings.addAll(store.settings());
            settings.add("tier.delete.delay=5s");
        }
        broker = Broker.startSites(
                "combination",
                plan.standby().activeNodes,
                plan.standby().standbyNodes,
                settings.toArray(String[]::new));
        raft = new BrokerRaft(broker, RAFT_CHECK_INTERVAL);
        serving.addAll(plan.firstSite());
        site = new Site(broker);
    }

    Site site() {
        return site;
    }

    Admin admin() {
        return site.nativeClient().admin();
    }

    String http(int node) {
        return broker.values("http").get(node - 1);
    }

    List<Integer> running() {
        return IntStream.rangeClosed(1, broker.values("http").size())
                .filter(broker::isRunning)
                .boxed()
                .toList();
    }

    List<Integer> standbyNodes() {
        return running().stream()
                .filter(node -> node > plan.standby().activeNodes)
                .toList();
    }

    void kill(int node) {
        serving.remove(Integer.valueOf(node));
        broker.kill(node);
    }

    void restart(int node) {
        broker.restart(node);
        serving.add(node);
    }

    void serveFromStandby() {
        serving.addAll(standbyNodes());
        serving.retainAll(standbyNodes());
    }

    /** Native clients refuse a promoted cluster, so they are replaced. Returns the former ones. */
    Site reconnect() throws Exception {
        Site former = site;
        timeline.within(30, () -> site = new Site(broker));
        return former;
    }

    @Override
    public void close() throws IOException {
        try (store;
                broker;
                raft) {
            site.close();
        }
    }

    /** Outages may overlap. */
    synchronized void failStore() throws IOException {
        storeOutages++;
        store.fail();
    }

    synchronized void restoreStore() throws IOException {
        if (--storeOutages == 0) {
            store.restore();
        }
    }

    /** Overlapping shifts add up. */
    void shiftClock(int node, Duration by) {
        broker.host(node).shiftClock(clockErrors.merge(node, by, Duration::plus));
    }
}
