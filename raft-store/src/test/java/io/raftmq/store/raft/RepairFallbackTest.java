package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.EntryFetch.Status;
import io.raftmq.store.raft.RepairFallback.Need;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RepairFallbackTest {
    private static final PeerAddress SELF = new PeerAddress("a", 1, 0);
    private static final PeerAddress B = new PeerAddress("b", 1, 0);
    private static final PeerAddress C = new PeerAddress("c", 1, 0);

    @Test
    void noQuarantineUnlessBothOthersCanGoOn() {
        for (Need need : Need.values()) {
            for (Status other : Status.values()) {
                for (Status out : Set.of(Status.UNREACHABLE, Status.NO_REPLICA, Status.CORRUPT, Status.REJECTED)) {
                    assertThat(decide(need, other, out, false).quarantine()).isFalse();
                }
                assertThat(decide(Need.CONSUMER, other, other, false).quarantine())
                        .isFalse();
            }
        }
    }

    @Test
    void anOlderReleaseIsMadeLeader() {
        for (Need need : Need.values()) {
            assertThat(decide(need, Status.UNSUPPORTED, Status.NO_REPLICA, true).successors())
                    .containsExactly(B);
        }
    }

    @Test
    void aLeaderLeavesIfNobodyElseHasAnUncommittedEntry() {
        assertThat(decide(Need.REPLICATION, Status.MISSING, Status.MISSING, false)
                        .quarantine())
                .isTrue();
        assertThat(decide(Need.REPLICATION, Status.MISSING, Status.MISSING, true)
                        .quarantine())
                .isFalse();
    }

    @Test
    void aReplayOfWhatTheOthersTrimmedEndsInARebuild() {
        assertThat(decide(Need.REPLAY, Status.TRIMMED, Status.TRIMMED, false).quarantine())
                .isTrue();
    }

    @Test
    void learnersDoNotCount() {
        RepairFallback fallback = RepairFallback.decide(
                Need.REPLAY, Set.of(SELF, B), Map.of(B, Status.TRIMMED, C, Status.TRIMMED), false);
        assertThat(fallback.quarantine()).isFalse();
        assertThat(fallback.successors()).containsExactly(B);
    }

    private static RepairFallback decide(Need need, Status b, Status c, boolean applied) {
        return RepairFallback.decide(need, Set.of(SELF, B, C), Map.of(B, b, C, c), applied);
    }
}
