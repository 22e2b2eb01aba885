package io.raftmq.chaos.soak;

import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.cluster.SharedClassArchive;
import io.raftmq.chaos.nemesis.Capabilities;
import io.raftmq.chaos.nemesis.FaultKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster on which several schedules run in turn, which saves the start and warm-up of its JVMs. */
final class ScheduleCluster implements AutoCloseable {
    private final Path directory;
    private final int nodes;
    private final Capabilities capabilities;
    private @Nullable ProcessCluster cluster;

    ScheduleCluster(Path directory, int nodes, SharedSchedule... schedules) {
        this.directory = directory;
        this.nodes = nodes;
        capabilities = Capabilities.probe(
                Stream.of(schedules).flatMap(each -> each.turn().stream()).toList(), nodes, directory.resolve("probe"));
    }

    Capabilities capabilities() {
        return capabilities;
    }

    /** Starts it on first use. Nodes that already run get the settings for these faults when they restart. */
    ProcessCluster readyFor(List<FaultKind> faults) throws IOException {
        if (cluster == null) {
            SharedClassArchive.make();
            cluster = ProcessCluster.equipped(
                    directory.resolve("nodes"),
                    nodes,
                    Round.settings(faults),
                    Capabilities.equipmentFor(capabilities.possible()));
            cluster.start();
        } else {
            cluster.layout().configure(Round.settings(faults));
            cluster.awaitReady();
        }
        return cluster;
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
