package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.partition.model.StateSizes;
import io.raftmq.broker.partition.model.claim.ClaimRules.Verdict;
import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.result.ClaimAnswer;
import io.raftmq.broker.partition.result.ClaimBatchAnswer;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClaimAction;
import io.raftmq.client.wire.proto.ClaimBatchRequest;
import io.raftmq.client.wire.proto.ClaimRequest;
import io.raftmq.client.wire.proto.SettleClaimRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClaimTest {
    private static final int LEASE = 30_000;
    private static final int HOUR = 3_600_000;

    private final TestPartition p = new TestPartition();

    private ClaimRequest request(String key, long owner) {
        return ClaimRequest.newBuilder()
                .setGroup("billing")
                .setKey(key)
                .setOwner(owner)
                .setLeaseMs(LEASE)
                .build();
    }

    private ClaimAnswer claim(String key, long owner) {
        return p.committed(p.leader.decideClaim(request(key, owner), p.now));
    }

    private Decision<Long> settling(String key, long token, ClaimAction action, int durationMs) {
        SettleClaimRequest request = SettleClaimRequest.newBuilder()
                .setGroup("billing")
                .setKey(key)
                .setToken(token)
                .setAction(action)
                .setDurationMs(durationMs)
                .build();
        return p.leader.decideSettleClaim(request, p.now);
    }

    private long settle(String key, long token, ClaimAction action, int durationMs) {
        return p.committed(settling(key, token, action, durationMs));
    }

    private @Nullable Verdict look(String key) {
        return p.committed(p.leader.decideClaim(
                        request(key, 0).toBuilder().setLook(true).build(), p.now))
                .verdict();
    }

    @Test
    void oneHoldsAKeyUntilItIsDoneAndDoneIsRememberedForItsTime() {
        ClaimAnswer first = claim("order-1", 11);
        assertThat(first).isEqualTo(new ClaimAnswer(Verdict.TAKEN, 1, p.now + LEASE, LEASE));
        assertThat(claim("order-1", 22).verdict()).isEqualTo(Verdict.IN_PROGRESS);
        assertThat(claim("order-2", 22).token()).isEqualTo(2);

        p.now += 1_000;
        assertThat(settle("order-1", 1, ClaimAction.CLAIM_SUCCEED, HOUR)).isEqualTo(p.now + HOUR);
        assertThat(settle("order-1", 1, ClaimAction.CLAIM_SUCCEED, HOUR))
                .as("said twice")
                .isEqualTo(p.now + HOUR);
        assertThat(claim("order-1", 22).verdict()).isEqualTo(Verdict.SUCCEEDED);
        p.now += HOUR - 1;
        assertThat(claim("order-1", 22).verdict()).isEqualTo(Verdict.SUCCEEDED);
        p.now += 1;
        assertThat(claim("order-1", 22)).isEqualTo(new ClaimAnswer(Verdict.TAKEN, 3, p.now + LEASE, LEASE));
    }

    @Test
    void aRequestThatCameTwiceGetsTheSameClaim() {
        assertThat(claim("k", 11).token()).isEqualTo(1);
        p.now += 5;
        assertThat(claim("k", 11)).isEqualTo(new ClaimAnswer(Verdict.TAKEN, 1, p.now + LEASE, LEASE));
        Decision.Await<ClaimAnswer> inFlight = p.waiting(p.leader.decideClaim(request("j", 5), p.now));
        Decision.Await<ClaimAnswer> again = p.waiting(p.leader.decideClaim(request("j", 5), p.now));
        assertThat(again.answer().token()).isEqualTo(inFlight.answer().token());
        assertThat(p.waiting(p.leader.decideClaim(request("j", 6), p.now))
                        .answer()
                        .verdict())
                .as("what is in flight counts, and is waited for")
                .isEqualTo(Verdict.IN_PROGRESS);
        p.commitAll();
        assertThat(p.machine.claims()).isEqualTo(2);
    }

    @Test
    void aClaimThatRanOutIsItsHoldersUntilAnotherTakesIt() {
        claim("k", 11);
        p.now += LEASE;
        assertThat(look("k")).isNull();
        assertThat(settle("k", 1, ClaimAction.CLAIM_RENEW, LEASE)).isEqualTo(p.now + LEASE);
        p.now += LEASE;
        assertThat(claim("k", 22).token()).isEqualTo(2);
        for (ClaimAction action :
                new ClaimAction[] {ClaimAction.CLAIM_RENEW, ClaimAction.CLAIM_SUCCEED, ClaimAction.CLAIM_RELEASE}) {
            p.refused(settling("k", 1, action, LEASE), ErrorCode.CLAIM_LOST);
        }
        assertThat(look("k")).isEqualTo(Verdict.IN_PROGRESS);
    }

    @Test
    void aReleasedKeyIsFreeAtOnce() {
        claim("k", 11);
        assertThat(settle("k", 1, ClaimAction.CLAIM_RELEASE, 0)).isZero();
        assertThat(settle("k", 1, ClaimAction.CLAIM_RELEASE, 0))
                .as("said twice")
                .isZero();
        p.refused(settling("k", 1, ClaimAction.CLAIM_SUCCEED, HOUR), ErrorCode.CLAIM_LOST);
        assertThat(p.machine.claims()).isZero();
        assertThat(p.state.dump().keySet().stream().filter(key -> key.startsWith("38") || key.startsWith("39")))
                .isEmpty();
        assertThat(claim("k", 22).token()).as("tokens are never given twice").isEqualTo(2);
    }

    @Test
    void claimsSurviveAChangeOfLeaderAndARestart() {
        claim("done", 11);
        settle("done", 1, ClaimAction.CLAIM_SUCCEED, HOUR);
        claim("held", 12);
        p.waiting(p.leader.decideClaim(request("lost", 13), p.now));
        p.leaderChange();
        assertThat(claim("done", 22).verdict()).isEqualTo(Verdict.SUCCEEDED);
        assertThat(claim("held", 22).verdict()).isEqualTo(Verdict.IN_PROGRESS);
        assertThat(claim("lost", 22).token()).isEqualTo(3);

        p.reload();
        assertThat(p.machine.claims()).isEqualTo(3);
        p.leader = p.machine.startLeading(++p.term);
        assertThat(claim("held", 12).token()).isEqualTo(2);
        assertThat(claim("new", 22).token()).isEqualTo(4);
    }

    @Test
    void aFailedProposalTakesItsClaimBack() {
        Decision.Await<ClaimAnswer> refused = p.waiting(p.leader.decideClaim(request("k", 11), p.now));
        p.leader.failed(p.poll().get(0), true);
        p.machine.tellSettled();
        assertThat(refused.entry().outcome()).isEqualTo(Outcome.WITHOUT_EFFECT);
        assertThat(claim("k", 22)).isEqualTo(new ClaimAnswer(Verdict.TAKEN, 1, p.now + LEASE, LEASE));
    }

    @Test
    void atTheBoundNewKeysAreRefusedUntilOthersAreForgotten() {
        TestPartition small = new TestPartition();
        small.leader.room().limit(3L * StateSizes.KEY_BYTES);
        for (int i = 0; i < 3; i++) {
            small.committed(small.leader.decideClaim(request("k" + i, 11), small.now));
        }
        small.refused(small.leader.decideClaim(request("k3", 11), small.now), ErrorCode.DISK_FULL);
        assertThat(small.committed(small.leader.decideClaim(request("k2", 11), small.now))
                        .token())
                .as("one that is there is answered")
                .isEqualTo(3);
        small.now += LEASE + KeyClaim.GRACE_MS;
        small.committed(small.leader.keyExpiry().decide(HOUR, small.now));
        assertThat(small.committed(small.leader.decideClaim(request("k3", 11), small.now))
                        .token())
                .isEqualTo(4);
        assertThat(small.machine.claims()).as("the others are gone").isEqualTo(1);
    }

    private ClaimBatchRequest.Builder batch(long owner, String... keys) {
        ClaimBatchRequest.Builder batch = ClaimBatchRequest.newBuilder().setGroup("billing");
        for (String key : keys) {
            batch.addClaims(request(key, owner++).toBuilder().clearGroup());
        }
        return batch;
    }

    @Test
    void aBatchSettlesFirstTakesOneEntryAndCanBeRepeated() {
        claim("done", 11);
        claim("held", 12);
        ClaimBatchRequest.Builder batch = batch(20, "done", "held", "new", "new");
        batch.addSettlementsBuilder()
                .setKey("done")
                .setToken(1)
                .setAction(ClaimAction.CLAIM_SUCCEED)
                .setDurationMs(HOUR);
        batch.addSettlementsBuilder().setKey("held").setToken(7).setAction(ClaimAction.CLAIM_RELEASE);
        ClaimBatchAnswer answer = p.committed(p.leader.decideClaimBatch(batch.build(), p.now));
        assertThat(answer.settled()).containsExactly(true, false);
        assertThat(answer.claims())
                .extracting(ClaimAnswer::verdict)
                .containsExactly(Verdict.SUCCEEDED, Verdict.IN_PROGRESS, Verdict.TAKEN, Verdict.IN_PROGRESS);

        p.leaderChange();
        assertThat(p.committed(p.leader.decideClaimBatch(batch.build(), p.now))).isEqualTo(answer);
        p.waiting(p.leader.decideClaimBatch(batch(30, "a", "b", "c").build(), p.now));
        assertThat(p.poll()).hasSize(1);
    }

    @Test
    void withoutRoomABatchGetsOnlyTheClaimsItHas() {
        TestPartition small = new TestPartition();
        small.leader.room().limit(2L * StateSizes.KEY_BYTES);
        small.committed(small.leader.decideClaimBatch(batch(1, "a", "b").build(), small.now));
        assertThat(small.committed(small.leader.decideClaimBatch(
                                batch(1, "a", "b", "c").build(), small.now))
                        .claims())
                .extracting(ClaimAnswer::verdict)
                .containsExactly(Verdict.TAKEN, Verdict.TAKEN, null);
        small.leader.room().limit(Long.MAX_VALUE);
        small.now += LEASE + KeyClaim.GRACE_MS;
        assertThat(small.committed(
                                small.leader.decideClaimBatch(batch(5, "c", "a").build(), small.now))
                        .claims())
                .extracting(ClaimAnswer::token)
                .containsExactly(3L, 4L);
        assertThat(small.machine.claims()).isEqualTo(2);
    }

    @Test
    void anInvalidItemRefusesTheWholeBatch() {
        p.refused(p.leader.decideClaimBatch(batch(1, "k", "").build(), p.now), ErrorCode.INVALID_ARGUMENT);
        p.refused(p.leader.decideClaimBatch(batch(1).build(), p.now), ErrorCode.INVALID_ARGUMENT);
        String[] tooMany = "k,".repeat(1_001).split(",");
        p.refused(p.leader.decideClaimBatch(batch(1, tooMany).build(), p.now), ErrorCode.INVALID_ARGUMENT);
        assertThat(look("k")).isNull();
    }

    @Test
    void hostileRequestsAreRefused() {
        p.refused(p.leader.decideClaim(request("", 1), p.now), ErrorCode.INVALID_ARGUMENT);
        p.refused(p.leader.decideClaim(request("x".repeat(1_025), 1), p.now), ErrorCode.INVALID_ARGUMENT);
        p.refused(p.leader.decideClaim(request("k", 0), p.now), ErrorCode.INVALID_ARGUMENT);
        p.refused(
                p.leader.decideClaim(request("k", 1).toBuilder().setLeaseMs(999).build(), p.now),
                ErrorCode.INVALID_ARGUMENT);
        p.refused(settling("k", 1, ClaimAction.CLAIM_SUCCEED, 0), ErrorCode.INVALID_ARGUMENT);
        SettleClaimRequest unknown = SettleClaimRequest.newBuilder()
                .setGroup("billing")
                .setKey("k")
                .setActionValue(9)
                .build();
        p.refused(p.leader.decideSettleClaim(unknown, p.now), ErrorCode.INVALID_ARGUMENT);
    }
}
