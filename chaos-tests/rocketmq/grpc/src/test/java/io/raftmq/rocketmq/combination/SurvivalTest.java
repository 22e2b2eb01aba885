package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.chaos.tier.TestStore;
import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.combination.Timeline.Effect;
import io.raftmq.rocketmq.delivery.Library;
import io.raftmq.rocketmq.delivery.Site;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real clients leave each feature half used, the cluster is disrupted, and new clients must be able to finish. */
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
class SurvivalTest {
    private static final int[] ACTIVE = {1, 2, 3};

    enum Disruption {
        LEADER_KILL,
        BACKUP_AND_RESTORE,
        RECOVER,
        TIERING,
        PROMOTION
    }

    private final Timeline timeline = new Timeline();
    private final List<SurvivalCase> cases = List.of(
            new PriorityCase(),
            new TimerKeyCase(),
            new BacklogLimitCase(),
            new CanaryCase(Library.CLASSIC),
            new CanaryCase(Library.GRPC),
            new LiteCase());
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private TestStore store;
    private Broker broker;
    private Site site;

    @TempDir
    Path dir;

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void everyFeatureSurvives(Disruption disruption) throws Exception {
        assumeTrue(Simulation.isActive(), "needs virtual time");
        try {
            start(disruption);
            forEachCase(each -> each::prepare);
            // A recovery or a promotion may lose what has not reached every replica.
            Thread.sleep(2_000);
            timeline.record(disruption, Effect.FAULT, () -> disrupt(disruption));
            forEachCase(each -> each::verify);
            if (disruption == Disruption.TIERING) {
                assertThat(probe().total(TierProbe.READ_BYTES)).isPositive();
            }
        } finally {
            timeline.forEach(cases, each -> each::close);
            open.forEach(each -> timeline.require("closing", each::close));
        }
        assertThat(timeline.violations()).isEmpty();
    }

    private void start(Disruption disruption) throws Exception {
        store = keep(TestStore.directory(dir));
        List<String> settings = new ArrayList<>(List.of("retention.check=2s"));
        if (disruption == Disruption.TIERING) {
            settings.addAll(store.settings());
        }
        broker = keep(Broker.startSites(
                "survival-" + disruption,
                ACTIVE.length,
                disruption == Disruption.PROMOTION ? 1 : 0,
                settings.toArray(String[]::new)));
    }

    private void forEachCase(Function<SurvivalCase, Timeline.Action> step) throws Exception {
        // Since 5.3.0 the classic client tries one name server per request, so a start fails if that one is down.
        // No server takes part in this: see NettyRemotingClient.getAndCreateNameserverChannelAsync.
        List<String> nameServers = broker.nodes().stream()
                .filter(broker::isRunning)
                .map(node -> broker.values("namesrv").get(node - 1))
                .toList();
        timeline.within(30, () -> site = keep(new Site(broker, String.join(";", nameServers))));
        cases.forEach(each -> each.site = site);
        timeline.forEach(cases, step);
        assertThat(timeline.violations()).isEmpty();
    }

    private void disrupt(Disruption disruption) throws Exception {
        switch (disruption) {
            case LEADER_KILL -> {
                for (int node : ACTIVE) {
                    broker.kill(node);
                    Thread.sleep(2_000);
                    broker.restart(node);
                }
            }
            case BACKUP_AND_RESTORE -> {
                String backup = dir.resolve("backup").toString();
                broker.raftmq("backup", "create", backup);
                timeline.forEach(cases, each -> each::close);
                broker.close();
                broker = keep(Broker.start("survival-restored", ACTIVE.length));
                broker.raftmq("restore", backup, "--yes");
            }
            case RECOVER -> {
                broker.kill(ACTIVE);
                broker.recover(1, "--lost-nodes", "2,3", "--confirm");
                broker.restart(1);
            }
            case TIERING -> {
                cases.forEach(each -> each.admin().alterTopic(each.name, each.partitions, TierProbe.ARCHIVE_AT_ONCE));
                for (SurvivalCase each : cases) {
                    probe().awaitArchived(each.name);
                }
                // Recent messages would otherwise come from memory.
                broker.kill(ACTIVE);
                broker.restart(ACTIVE);
            }
            case PROMOTION -> {
                broker.kill(ACTIVE);
                broker.raftmq("site", "promote", "b", "--confirm");
            }
        }
    }

    private TierProbe probe() {
        return new TierProbe(site.nativeClient().admin(), site.httpAddresses(), store);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        open.push(resource);
        return resource;
    }
}
