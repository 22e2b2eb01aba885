package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.decide.produce.KeyExpiryDecider;
import io.raftmq.broker.partition.decide.produce.StateRoom;
import io.raftmq.broker.partition.format.ClaimRecord.DropClaims;
import io.raftmq.broker.partition.format.ClaimRecord.PackClaim;
import io.raftmq.broker.partition.format.ClaimRecord.PutClaim;
import io.raftmq.broker.partition.format.GenerationRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.claim.ClaimRules;
import io.raftmq.broker.partition.model.claim.ClaimRules.Effect;
import io.raftmq.broker.partition.model.claim.ClaimRules.Verdict;
import io.raftmq.broker.partition.model.claim.ClaimRules.Word;
import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.result.ClaimAnswer;
import io.raftmq.broker.partition.result.ClaimBatchAnswer;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.Hash128;
import io.raftmq.client.wire.proto.ClaimBatchRequest;
import io.raftmq.client.wire.proto.ClaimRequest;
import io.raftmq.client.wire.proto.SettleClaimRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Claims and what their holders say of them; all are committed before they are answered, so no two hold one key.
 */
final class ClaimDecider {
    private static final int FORGOTTEN_AT_ONCE = 8;
    private static final int MAX_BATCH = 1_000;

    private final Pipeline pipeline;
    private final KeyExpiryDecider expiry;
    private final StateRoom room;
    private final BooleanSupplier mayPack;
    private @Nullable String lastGroup;
    private long lastTable;

    ClaimDecider(Pipeline pipeline, KeyExpiryDecider expiry, StateRoom room, BooleanSupplier mayPack) {
        this.expiry = expiry;
        this.room = room;
        this.mayPack = mayPack;
        this.pipeline = pipeline;
    }

    /** As it would be answered to somebody who claims now; nothing changes. A free key has no verdict. */
    Decision<ClaimAnswer> decideLook(ClaimRequest request, long nowMs) {
        Decision.Refused<ClaimAnswer> refused =
                Checks.first(pipeline.refused(), Checks.claimKey(request.getGroup(), request.getKey()));
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        KeyClaim found = find(request.getGroup(), hash(request.getGroup(), request.getKey()), time);
        Verdict verdict = ClaimRules.claim(found, 0, time);
        return pipeline.afterAll(
                found == null || verdict == Verdict.TAKEN
                        ? new ClaimAnswer(null, 0, 0, 0)
                        : answer(verdict, found, time));
    }

    Decision<ClaimAnswer> decideClaim(ClaimRequest request, long nowMs) {
        Decision.Refused<ClaimAnswer> refused = Checks.first(pipeline.refused(), check(request.getGroup(), request));
        return refused != null ? refused : claim(request.getGroup(), request, pipeline.time(nowMs), false);
    }

    /** Decides the items as single requests would be, but looks for expired claims only once. */
    Decision<ClaimBatchAnswer> decideBatch(ClaimBatchRequest request, long nowMs) {
        String group = request.getGroup();
        Decision.Refused<ClaimBatchAnswer> refused = Checks.first(
                pipeline.refused(),
                Checks.within(
                        "the number of items", request.getSettlementsCount() + request.getClaimsCount(), 1, MAX_BATCH));
        for (int i = 0; refused == null && i < request.getSettlementsCount(); i++) {
            refused = check(group, request.getSettlements(i));
        }
        for (int i = 0; refused == null && i < request.getClaimsCount(); i++) {
            refused = check(group, request.getClaims(i));
        }
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        List<Boolean> settled = new ArrayList<>(request.getSettlementsCount());
        for (SettleClaimRequest item : request.getSettlementsList()) {
            settled.add(!(settle(group, item, time) instanceof Decision.Refused<?>));
        }
        if (request.getClaimsCount() > 0) {
            expiry.dropClaims(Math.min(MAX_BATCH, FORGOTTEN_AT_ONCE * request.getClaimsCount()), time);
        }
        List<ClaimAnswer> claims = new ArrayList<>(request.getClaimsCount());
        for (ClaimRequest item : request.getClaimsList()) {
            Decision<ClaimAnswer> decision = claim(group, item, time, true);
            if (decision instanceof Decision.Await<ClaimAnswer> await) {
                claims.add(await.answer());
            } else {
                claims.add(
                        decision instanceof Decision.Done<ClaimAnswer> done
                                ? done.answer()
                                : new ClaimAnswer(null, 0, 0, 0));
            }
        }
        return pipeline.afterAll(new ClaimBatchAnswer(settled, claims));
    }

    private static <A> Decision.@Nullable Refused<A> check(String group, ClaimRequest request) {
        return Checks.first(
                Checks.claimKey(group, request.getKey()),
                Checks.within("lease_ms", request.getLeaseMs(), Checks.MIN_INVISIBLE_MS, Checks.MAX_INVISIBLE_MS),
                Checks.notZero("owner", request.getOwner()));
    }

    private Decision<ClaimAnswer> claim(String group, ClaimRequest request, long time, boolean inBatch) {
        KeyHash key = hash(group, request.getKey());
        KeyClaim found = find(group, key, time);
        Verdict verdict = ClaimRules.claim(found, request.getOwner(), time);
        if (found != null && (verdict == Verdict.IN_PROGRESS || verdict == Verdict.SUCCEEDED)) {
            return pipeline.afterAll(answer(verdict, found, time));
        }
        if (found == null && !inBatch) {
            expiry.dropClaims(FORGOTTEN_AT_ONCE, time);
        }
        Decision.Refused<ClaimAnswer> full = found == null ? room.refusesClaims() : null;
        if (full != null) {
            return full;
        }
        long token = found != null && verdict == Verdict.TAKEN_BEFORE
                ? found.token()
                : pipeline.view().claims.lastToken() + 1;
        KeyClaim claim = new KeyClaim(token, request.getOwner(), false, time + request.getLeaseMs());
        ProposedEntry entry = found == null && (inBatch || pipeline.keepsGenerations()) && mayPack.getAsBoolean()
                ? pipeline.append(new PackClaim(key, claim), time)
                : put(key, found, claim, time);
        return new Decision.Await<>(entry, answer(Verdict.TAKEN, claim, time));
    }

    /** Answers until when the claim holds now; 0 if it is gone. CLAIM_LOST. */
    Decision<Long> decideSettle(SettleClaimRequest request, long nowMs) {
        Decision.Refused<Long> refused = Checks.first(pipeline.refused(), check(request.getGroup(), request));
        return refused != null ? refused : settle(request.getGroup(), request, pipeline.time(nowMs));
    }

    private static <A> Decision.@Nullable Refused<A> check(String group, SettleClaimRequest request) {
        int durationMs = request.getDurationMs();
        Decision.Refused<A> action = switch (request.getAction()) {
            case CLAIM_RENEW ->
                Checks.within("duration_ms", durationMs, Checks.MIN_INVISIBLE_MS, Checks.MAX_INVISIBLE_MS);
            case CLAIM_SUCCEED -> Checks.within("duration_ms", durationMs, 1_000, Checks.MAX_CLAIM_KEPT_MS);
            case CLAIM_RELEASE -> null;
            case UNRECOGNIZED -> Checks.refusal("unknown claim action");
        };
        return Checks.first(Checks.claimKey(group, request.getKey()), action);
    }

    private Decision<Long> settle(String group, SettleClaimRequest request, long time) {
        Word word = switch (request.getAction()) {
            case CLAIM_RENEW -> Word.RENEW;
            case CLAIM_SUCCEED -> Word.SUCCEED;
            case CLAIM_RELEASE -> Word.RELEASE;
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown claim action");
        };
        KeyHash key = hash(group, request.getKey());
        KeyClaim found = find(group, key, time);
        Effect effect = ClaimRules.settle(found, request.getToken(), word);
        if (effect == Effect.LOST) {
            return new Decision.Refused<>(
                    ErrorCode.CLAIM_LOST,
                    "claim " + request.getToken() + " of group " + group
                            + (found == null ? " has expired" : " was replaced by claim " + found.token()),
                    0);
        }
        if (found == null || effect == Effect.IS_SO) {
            return pipeline.afterAll(found == null ? 0L : found.untilMs());
        }
        Due held = new Due(key, found.forgetAtMs());
        if (word == Word.RELEASE) {
            PartitionRecord record = pipeline.view().claims.table().find(key) != null
                    ? new DropClaims(List.of(held))
                    : new GenerationRecord.FreeKeys(tableOf(group), List.of(key));
            return new Decision.Await<>(pipeline.append(record, time), 0L);
        }
        boolean succeeds = word == Word.SUCCEED;
        long until = time + request.getDurationMs();
        if (succeeds && pipeline.keepsGenerations()) {
            PartitionRecord record = new GenerationRecord.CompleteClaim(tableOf(group), held, found.token(), until);
            return new Decision.Await<>(pipeline.append(record, time), until);
        }
        KeyClaim claim = new KeyClaim(found.token(), succeeds ? 0 : found.owner(), succeeds, until);
        return new Decision.Await<>(put(key, found, claim, time), until);
    }

    private static KeyHash hash(String group, String key) {
        Hash128 hash = Hash128.of(group, key);
        return new KeyHash(hash.high(), hash.low());
    }

    /** Each group has a table, so that one that keeps its successes for long does not keep those of others on disk. */
    private long tableOf(String group) {
        if (!group.equals(lastGroup)) {
            lastGroup = group;
            lastTable = Hash128.of(group, "").high() | 1; // never that of dedupe keys
        }
        return lastTable;
    }

    private @Nullable KeyClaim find(String group, KeyHash key, long time) {
        KeyClaim claim = pipeline.view().claims.table().find(key);
        return claim != null
                ? claim
                : pipeline.view().generations.success(tableOf(group), key, pipeline.timeline(), time);
    }

    private ProposedEntry put(KeyHash key, @Nullable KeyClaim found, KeyClaim claim, long time) {
        return pipeline.append(new PutClaim(key, found == null ? 0 : found.forgetAtMs(), claim), time);
    }

    private static ClaimAnswer answer(Verdict verdict, KeyClaim claim, long time) {
        return new ClaimAnswer(verdict, claim.token(), claim.untilMs(), Math.max(0, claim.untilMs() - time));
    }
}
