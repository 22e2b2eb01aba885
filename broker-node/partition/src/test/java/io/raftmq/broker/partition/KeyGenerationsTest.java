package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.StateSizes;
import io.raftmq.broker.partition.model.claim.ClaimRules.Verdict;
import io.raftmq.broker.partition.result.ClaimAnswer;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClaimAction;
import io.raftmq.client.wire.proto.ClaimRequest;
import io.raftmq.client.wire.proto.SettleClaimRequest;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Dedupe keys and succeeded claims from feature level 4. */
class KeyGenerationsTest {
    private static final int WINDOW = 60_000;

    private final TestPartition p = new TestPartition();

    private boolean isRepeat(String key, long windowMs) {
        return p.committed(p.leader.decideProduce(TestBatches.keyed(-1, 0, key), windowMs, p.now))
                .duplicate();
    }

    private void expire(long windowMs) {
        for (int steps = 1; p.committed(p.leader.keyExpiry().decide(windowMs, p.now)); steps++) {
            assertThat(steps).isLessThan(10);
        }
    }

    private long rows(String kinds) {
        return p.state.dump().keySet().stream()
                .filter(key -> key.matches(kinds + ".*"))
                .count();
    }

    private ClaimAnswer claim(String group) {
        return p.committed(p.leader.decideClaim(
                ClaimRequest.newBuilder()
                        .setGroup(group)
                        .setKey("k")
                        .setOwner(1)
                        .setLeaseMs(1_000)
                        .build(),
                p.now));
    }

    private void settle(String group, long token, ClaimAction action, int durationMs) {
        p.committed(p.leader.decideSettleClaim(
                SettleClaimRequest.newBuilder()
                        .setGroup(group)
                        .setKey("k")
                        .setToken(token)
                        .setAction(action)
                        .setDurationMs(durationMs)
                        .build(),
                p.now));
    }

    @Test
    void aKeyIsOneRowForAtLeastOneWindowAndAtMostTwo() {
        for (int i = 0; i < 100; i++) {
            assertThat(isRepeat("k" + i, WINDOW)).isFalse();
            expire(WINDOW);
            p.reload();
            p.leaderChange();
            assertThat(isRepeat("k" + Math.max(0, i - 9), WINDOW)).isTrue();
            assertThat(rows("3[7bc]")).isEqualTo(p.machine.dedupeKeys()).isLessThanOrEqualTo(20);
            p.now += WINDOW / 10;
        }
        assertThat(isRepeat("k90", WINDOW)).as("expired, though still stored").isFalse();
    }

    @Test
    void aShorterWindowMakesRoom() {
        p.leader.room().limit(StateSizes.KEY_BYTES);
        isRepeat("a", WINDOW);
        p.refused(p.leader.decideProduce(TestBatches.keyed(-1, 0, "b"), WINDOW, p.now), ErrorCode.DISK_FULL);
        assertThat(isRepeat("a", WINDOW)).isTrue();
        p.now += 1_000;
        expire(1_000);
        assertThat(isRepeat("b", 1_000)).isFalse();
    }

    @Test
    void aReplacedKeyFromBeforeTheUpgradeDoesNotComeBack() {
        p.featureLevel = FeatureLevel.KEY_GENERATIONS - 1;
        isRepeat("a", WINDOW);
        p.featureLevel = FeatureLevel.KEY_GENERATIONS;
        p.now += 1_000;
        assertThat(isRepeat("a", 1_000)).isFalse();
        p.now += 1_000;
        expire(1_000);
        assertThat(isRepeat("a", WINDOW)).isFalse();
    }

    @Test
    void aGroupThatKeepsItsSuccessesLongKeepsNoOthers() {
        settle("long", claim("long").token(), ClaimAction.CLAIM_SUCCEED, WINDOW);
        for (int i = 0; i < 250; i++) {
            settle("g" + i, claim("g" + i).token(), ClaimAction.CLAIM_SUCCEED, 1_000);
        }
        assertThat(rows("3[789e]")).isEqualTo(251);
        p.now += 1_000;
        expire(1_000);
        assertThat(List.of(rows("36"), rows("37"), p.machine.claims())).containsOnly(1L);
        assertThat(claim("long").verdict()).isEqualTo(Verdict.SUCCEEDED);
    }

    @Test
    void aLeaderWithStaleMetadataReleasesFromTheOlderGeneration() {
        settle("g", claim("g").token(), ClaimAction.CLAIM_SUCCEED, WINDOW);
        expire(WINDOW);
        p.featureLevel = FeatureLevel.KEY_GENERATIONS - 1;
        p.leaderChange();
        settle("g", 1, ClaimAction.CLAIM_RELEASE, 0);
        assertThat(claim("g").token()).isEqualTo(2);
    }
}
