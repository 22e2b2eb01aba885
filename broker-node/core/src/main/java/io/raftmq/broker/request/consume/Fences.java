package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.broadcast.MemberOffset;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.broker.partition.result.FetchRange;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BatchRef;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.ReadFence;
import org.jspecify.annotations.Nullable;

/**
 * Whether a reader's place in its group is still what it believes. Asked at each try of a waiting fetch, so a reader hears
 * of another owner or of a reset at once.
 */
final class Fences {
    private Fences() {}

    /** The group that reads, or null if the reader belongs to none. */
    static @Nullable String group(FetchRequest request) {
        return request.hasFence() ? request.getFence().getGroup() : null;
    }

    /** The group whose committed offset the reader moves; empty for none, and for the members of broadcast groups. */
    static String committingGroup(FetchRequest request) {
        ReadFence fence = request.getFence();
        if (!request.hasFence()) {
            return request.getMetricsGroup();
        }
        return fence.getMember().isEmpty() && !fence.getClassic().getBroadcast() ? fence.getGroup() : "";
    }

    /** Fails the call if the fetch has a fence that no longer holds. */
    static boolean refuse(Call call, FetchRequest request, LeaderContext leader) {
        boolean refused = failIfBroken(call, request, leader);
        if (!refused && request.hasFence()) {
            String client = request.getFence().getClassic().getClientId();
            leader.leader()
                    .reads()
                    .readers()
                    .fetching(committingGroup(request), client, request.getOffset(), leader.nowMs());
        }
        return refused;
    }

    /** Notes that the last message of the fetch's response is the one before {@code end}. */
    static void sent(FetchRequest request, LeaderContext leader, long end) {
        if (request.hasFence()) {
            leader.leader().reads().readers().sent(committingGroup(request), end, leader.nowMs());
        }
    }

    private static boolean failIfBroken(Call call, FetchRequest request, LeaderContext leader) {
        ReadFence fence = request.getFence();
        if (fence.hasClassic()) {
            var refused = leader.leader().classic().beforeAttempt(fence, request.getOffset(), leader.classicNow());
            if (refused != null) {
                leader.refuse(call, refused);
            }
            return refused != null;
        }
        Decision.Refused<?> refused = request.hasFence() ? refusal(fence, leader) : null;
        if (refused != null) {
            leader.refuse(call, refused);
        }
        return refused != null;
    }

    private static Decision.@Nullable Refused<?> refusal(ReadFence fence, LeaderContext leader) {
        ErrorCode broken = broken(fence, leader);
        return broken == null
                ? leader.leader().classic().retries().holdFetch(fence.getGroup(), leader.classicNow())
                : new Decision.Refused<>(
                        broken,
                        "the consumer is fenced: its position in group " + fence.getGroup()
                                + " was reset or reassigned",
                        0);
    }

    /** What the reader is to be told, or null if all is as it believes. */
    private static @Nullable ErrorCode broken(ReadFence fence, LeaderContext leader) {
        GroupStandings groups = leader.machine().groups();
        if (!fence.getMember().isEmpty()) {
            leader.leader().memberFetched(fence.getGroup(), fence.getMember(), leader.nowMs());
            MemberOffset member = groups.member(fence.getGroup(), fence.getMember());
            long resets = member == null ? 0 : member.resets();
            return resets == fence.getResets() ? null : ErrorCode.POSITION_RESET;
        }
        CommittedOffset committed = groups.committed(fence.getGroup());
        CommittedOffset now = committed == null ? CommittedOffset.NOTHING : committed;
        if (now.epoch() > fence.getEpoch()) {
            return ErrorCode.FENCED;
        }
        return now.resets() == fence.getResets() ? null : ErrorCode.POSITION_RESET;
    }

    /** What the fetch may return: a group that took over from consumers with leases does not get what those acked. */
    static FetchRange range(FetchRequest request, LeaderContext leader) {
        return request.hasFence() && !request.getFence().getClassic().getBroadcast()
                ? leader.leader().fetchRange(request.getFence().getGroup(), request.getOffset())
                : new FetchRange(request.getOffset(), Long.MAX_VALUE);
    }

    /**
     * Leaves out the messages of the first batch that precede the fetch's offset. A native consumer that reads ahead drops only those
     * before its position, so it would deliver the ones that it was told to {@linkplain #skipTo skip}.
     */
    static void startAtOffset(FetchRequest request, FetchResponse.Builder response) {
        if (request.hasFence() && !request.getFence().hasClassic() && response.getBatchesCount() > 0) {
            BatchRef first = response.getBatches(0);
            long before = request.getOffset() - first.getBaseOffset();
            if (before > 0 && before < first.getCount()) {
                response.setBatches(
                        0,
                        first.toBuilder()
                                .setBaseOffset(request.getOffset())
                                .setFirstSlot(first.getFirstSlot() + (int) before)
                                .setCount(first.getCount() - (int) before));
            }
        }
    }

    /** Tells a classic group's gateway which messages of the response the group has finished. */
    static void addFinished(FetchRequest request, LeaderContext leader, FetchResponse.Builder response) {
        if (request.getFence().hasClassic()) {
            response.addAllFinished(
                    leader.leader().classic().splits().finished(request.getFence(), request.getOffset()));
        }
    }

    /** Responds with just the next offset if the fetch starts before its range, and returns whether it did. */
    static boolean skipTo(FetchRange range, Call call, FetchRequest request, LeaderContext leader) {
        if (range.first() == request.getOffset()) {
            return false;
        }
        call.answer(FetchResponse.newBuilder()
                .setLogStartOffset(leader.machine().logStartOffset())
                .setEndOffset(leader.machine().endOffset())
                .setNextOffset(range.first())
                .build());
        return true;
    }
}
