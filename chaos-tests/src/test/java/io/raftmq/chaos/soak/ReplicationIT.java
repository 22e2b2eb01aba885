package io.raftmq.chaos.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.nemesis.FaultKind;
import io.raftmq.chaos.workload.BulkWorkload;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.RaftStoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Large replicas that move, lag, rot and lose their disks while leaders are killed. Without root no disk hangs. */
class ReplicationIT {
    /** The faults of one strike of each kind. */
    private static final int ONE_TURN = 37;

    private static final Pattern KILL_DURING_COPY = Pattern.compile("had applied (\\d+) of at least (\\d+) entries");

    private static final SharedSchedule LARGE_LOGS = new SharedSchedule(
            "replication",
            FaultKind.replication(),
            List.of(WorkloadKind.LOG, WorkloadKind.GROUP),
            Integer.getInteger("chaos.replication.faults", ONE_TURN),
            20,
            Duration.ofMinutes(Integer.getInteger("chaos.replication.minutes", 30)));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void nothingIsLostAndAHealthyMajorityServes() throws IOException {
        System.getProperties().putIfAbsent(BulkWorkload.PRELOAD_PROPERTY, "32");
        long logCache = RaftStoreOptions.of(directory, "any", new PeerAddress("127.0.0.1", 1, 1))
                .groups()
                .logCacheBytes();
        assertThat((long) BulkWorkload.lagMib() << 20)
                .as("a lagging follower needs entries from the disk")
                .isGreaterThan(logCache);
        try (ScheduleCluster cluster = new ScheduleCluster(directory, 5, LARGE_LOGS)) {
            String story = LARGE_LOGS.holds(cluster).toString();
            // A resumed run may have no such strike left.
            if (!SharedSchedule.RESUME) {
                assertThat(KILL_DURING_COPY.matcher(story).results())
                        .as("a leader was killed before a copy was complete:%n%s", story)
                        .anyMatch(kill -> Long.parseLong(kill.group(1)) < Long.parseLong(kill.group(2)));
            }
        }
    }
}
