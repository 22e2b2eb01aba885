package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.claim.ClaimRules.Verdict;
import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.result.ClaimAnswer;
import io.raftmq.broker.partition.result.ClaimBatchAnswer;
import io.raftmq.client.wire.proto.ClaimAction;
import io.raftmq.client.wire.proto.ClaimBatchRequest;
import io.raftmq.meta.record.FeatureLevel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** How the claims of batches are stored, and that no answer depends on it. */
class PackedClaimsTest {
    private static final int LEASE = 30_000;
    private static final int HOUR = 3_600_000;
    private static final String OWN = "38";
    private static final String EXPIRY = "39";
    private static final String PACKED = "3e";

    private static final class Replica {
        final TestPartition p = new TestPartition();
        int level;

        Replica(int level) {
            this.level = level;
            restart();
        }

        void restart() {
            p.machine = new PartitionMachine(PartitionLimits.DEFAULT, group -> p.settings, () -> level);
            p.machine.load(p.state);
            p.leader = p.machine.startLeading(++p.term);
        }

        Decision<ClaimBatchAnswer> decide(ClaimBatchRequest.Builder batch) {
            return p.leader.decideClaimBatch(batch.setGroup("g").build(), p.now);
        }

        List<ClaimAnswer> claim(int from, int to, long owner) {
            return p.committed(decide(claims(from, to, owner))).claims();
        }

        /** Key {@code i} must have the token {@code i + 1}. */
        void settle(int from, int to, ClaimAction action) {
            ClaimBatchRequest.Builder batch = ClaimBatchRequest.newBuilder();
            for (int i = from; i < to; i++) {
                batch.addSettlementsBuilder()
                        .setKey("k" + i)
                        .setToken(i + 1)
                        .setAction(action)
                        .setDurationMs(HOUR);
            }
            assertThat(p.committed(decide(batch)).settled()).containsOnly(true);
        }

        long rows(String kind) {
            return p.state.dump().keySet().stream()
                    .filter(key -> key.startsWith(kind))
                    .count();
        }

        void hasRows(long own, long packed) {
            assertThat(List.of(rows(OWN), rows(EXPIRY), rows(PACKED))).containsExactly(own, own, packed);
        }
    }

    private final Replica r = new Replica(FeatureLevel.PACKED_CLAIMS);

    private static ClaimBatchRequest.Builder claims(int from, int to, long owner) {
        ClaimBatchRequest.Builder batch = ClaimBatchRequest.newBuilder();
        for (int i = from; i < to; i++) {
            batch.addClaimsBuilder().setKey("k" + i).setOwner(owner).setLeaseMs(LEASE);
        }
        return batch;
    }

    @Test
    void aClaimGetsItsOwnRowsOnlyWhenItChanges() {
        r.claim(0, 100, 1);
        r.hasRows(0, 2);
        r.restart();
        assertThat(r.claim(0, 100, 2)).extracting(ClaimAnswer::verdict).containsOnly(Verdict.IN_PROGRESS);
        r.settle(0, 70, ClaimAction.CLAIM_SUCCEED);
        r.hasRows(70, 1);
        r.settle(70, 80, ClaimAction.CLAIM_RENEW);
        r.settle(80, 100, ClaimAction.CLAIM_RELEASE);
        r.hasRows(80, 0);
        assertThat(r.p.machine.claims()).isEqualTo(80);
    }

    @Test
    void rowsFromBelowTheFeatureLevelAreReadCountedAndExpiredWithPackedOnes() {
        r.level = FeatureLevel.PACKED_CLAIMS - 1;
        r.claim(0, 10, 1);
        r.hasRows(10, 0);
        r.level = FeatureLevel.PACKED_CLAIMS;
        r.p.now++;
        assertThat(r.claim(5, 20, 2).stream().filter(answer -> answer.verdict() == Verdict.TAKEN))
                .hasSize(10);
        r.hasRows(10, 1);
        r.restart();
        assertThat(r.p.machine.claims()).isEqualTo(20);

        r.p.now += LEASE + KeyClaim.GRACE_MS;
        r.claim(100, 101, 3);
        r.hasRows(2, 1);
        r.claim(101, 103, 3);
        r.hasRows(0, 1);
        assertThat(r.p.machine.claims()).isEqualTo(3);
    }

    @Test
    void claimsBeyondTheMemoryLimitGetTheirOwnRows() {
        for (int from = 0; from < 4_200; from += 600) {
            r.claim(from, from + 600, 1);
        }
        r.hasRows(4_200 - 4_096, 65);
        r.restart();
        r.claim(4_200, 4_201, 1);
        r.hasRows(4_201 - 4_096, 65);
        r.settle(4_000, 4_201, ClaimAction.CLAIM_RELEASE);
        r.hasRows(0, 63);
        assertThat(r.p.machine.claims()).isEqualTo(4_000);
    }

    @Test
    void abandonedClaimsAreRemovedWithoutALaterClaim() {
        r.claim(0, 600, 1);
        r.claim(600, 1_200, 1);
        r.restart();
        r.p.now += LEASE + KeyClaim.GRACE_MS - 1;
        assertThat(r.p.leader.keyExpiry().decide(HOUR, r.p.now)).isEqualTo(new Decision.Done<>(false));
        r.p.now++;
        assertThat(r.p.committed(r.p.leader.keyExpiry().decide(HOUR, r.p.now))).isTrue();
        assertThat(r.p.machine.claims()).isEqualTo(200L);
        assertThat(r.p.committed(r.p.leader.keyExpiry().decide(HOUR, r.p.now))).isFalse();
        r.hasRows(0, 0);
        assertThat(r.p.machine.claims()).isZero();
    }

    @Test
    void removingAbandonedClaimsSkipsThoseThatEntriesInFlightChange() {
        r.claim(0, 3, 1);
        r.p.now += LEASE + KeyClaim.GRACE_MS;
        ClaimBatchRequest.Builder batch = ClaimBatchRequest.newBuilder();
        batch.addSettlementsBuilder().setKey("k0").setToken(1).setAction(ClaimAction.CLAIM_RELEASE);
        batch.addSettlementsBuilder()
                .setKey("k1")
                .setToken(2)
                .setAction(ClaimAction.CLAIM_SUCCEED)
                .setDurationMs(HOUR);
        r.p.waiting(r.decide(batch));
        Decision<Boolean> first = r.p.leader.keyExpiry().decide(HOUR, r.p.now);
        r.p.waiting(r.p.leader.keyExpiry().decide(HOUR, r.p.now));
        assertThat(r.p.committed(first)).isFalse();
        r.hasRows(1, 0);
        assertThat(r.p.machine.claims()).isEqualTo(1);
        assertThat(r.claim(1, 2, 2)).extracting(ClaimAnswer::verdict).containsExactly(Verdict.SUCCEEDED);
    }

    @Test
    void aFailedProposalChangesNoPackedClaim() {
        r.claim(0, 1, 1);
        ClaimBatchRequest.Builder batch = claims(1, 2, 1);
        batch.addSettlementsBuilder().setKey("k0").setToken(1).setAction(ClaimAction.CLAIM_RELEASE);
        r.p.waiting(r.decide(batch));
        r.p.leader.failed(r.p.poll().get(0), true);
        r.p.machine.tellSettled();
        assertThat(r.claim(0, 2, 2))
                .extracting(ClaimAnswer::verdict)
                .containsExactly(Verdict.IN_PROGRESS, Verdict.TAKEN);
    }

    @Test
    void anUpgradedPartitionAnswersAsOneThatNeverPacks() {
        long seed = Long.getLong("chaos.seed", 1);
        Random random = new Random(seed);
        Replica plain = new Replica(FeatureLevel.PACKED_CLAIMS - 1);
        Replica upgraded = new Replica(FeatureLevel.PACKED_CLAIMS - 1);
        Map<String, Long> tokens = new HashMap<>();
        for (int step = 0; step < 1_000; step++) {
            String what = "seed " + seed + ", step " + step;
            upgraded.level += step == 100 ? 1 : 0;
            ClaimBatchRequest.Builder batch = randomBatch(random, tokens);
            ClaimBatchAnswer expected = answer(plain.decide(batch));
            assertThat(answer(upgraded.decide(batch))).as(what).isEqualTo(expected);
            for (int i = 0; i < batch.getClaimsCount(); i++) {
                tokens.put(batch.getClaims(i).getKey(), expected.claims().get(i).token());
            }
            int event = random.nextInt(20);
            long passedMs = random.nextInt(3) * random.nextLong(random.nextInt(10) == 0 ? KeyClaim.GRACE_MS : LEASE);
            for (Replica replica : List.of(plain, upgraded)) {
                replica.p.now += passedMs;
                disturb(replica, event);
            }
            assertThat(upgraded.p.machine.claims()).as(what).isEqualTo(plain.p.machine.claims());
        }
    }

    private static ClaimBatchRequest.Builder randomBatch(Random random, Map<String, Long> tokens) {
        ClaimBatchRequest.Builder batch = ClaimBatchRequest.newBuilder();
        for (int left = random.nextInt(8); left > 0; left--) {
            String key = "k" + random.nextInt(100);
            batch.addSettlementsBuilder()
                    .setKey(key)
                    .setToken(tokens.getOrDefault(key, 0L))
                    .setActionValue(random.nextInt(3))
                    .setDurationMs(random.nextBoolean() ? LEASE : LEASE + (int) KeyClaim.GRACE_MS);
        }
        for (int left = 1 + random.nextInt(random.nextBoolean() ? 1 : 20); left > 0; left--) {
            batch.addClaimsBuilder()
                    .setKey("k" + random.nextInt(100))
                    .setOwner(1 + random.nextInt(4))
                    .setLeaseMs(LEASE);
        }
        return batch;
    }

    private static void disturb(Replica replica, int event) {
        TestPartition p = replica.p;
        if (event == 0) {
            replica.restart();
        } else if (event == 1) {
            p.leaderChange();
        } else if (event == 2) {
            List<ProposedEntry> entries = p.poll();
            for (int i = entries.size() - 1; i >= 0; i--) {
                p.leader.failed(entries.get(i), true);
            }
            p.machine.tellSettled();
        } else if (event > 6) {
            p.commitAll();
        }
    }

    private static ClaimBatchAnswer answer(Decision<ClaimBatchAnswer> decision) {
        return decision instanceof Decision.Await<ClaimBatchAnswer> await
                ? await.answer()
                : ((Decision.Done<ClaimBatchAnswer>) decision).answer();
    }
}
