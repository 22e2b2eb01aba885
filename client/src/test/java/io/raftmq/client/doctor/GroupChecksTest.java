package io.raftmq.client.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.GroupStanding;
import io.raftmq.client.wire.proto.LedPartition;
import io.raftmq.client.wire.proto.NodeReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupChecksTest {
    @Test
    void pausedAndStuckGroupsAreNamedOnce() {
        long now = 3_600_000;
        NodeReport report = NodeReport.newBuilder()
                .addPausedGroups("resting")
                .addPartitions(LedPartition.newBuilder()
                        .addGroups(GroupStanding.newBuilder().setGroup("idle"))
                        .addGroups(GroupStanding.newBuilder().setGroup("busy").setHeldSinceMs(now - 1_000))
                        .addGroups(GroupStanding.newBuilder().setGroup("hung").setHeldSinceMs(1)))
                .build();
        Findings findings = new Findings();

        GroupChecks.run(List.of(report, report), now, findings);

        assertThat(findings.mostSevereFirst())
                .extracting(found -> found.finding().problem())
                .satisfiesExactly(
                        stuck -> assertThat(stuck).endsWith("groups hung"),
                        paused -> assertThat(paused).endsWith(": resting"));
    }
}
