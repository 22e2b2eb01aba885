package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.OffsetReads;
import io.raftmq.broker.partition.decide.common.OffsetReads.Committer;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.ModeRecord.ForgetMembers;
import io.raftmq.broker.partition.format.ModeRecord.PutMember;
import io.raftmq.broker.partition.format.ModeRecord.ResetMembers;
import io.raftmq.broker.partition.model.broadcast.MemberOffset;
import io.raftmq.broker.partition.model.broadcast.MemberOffsets.Member;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.meta.limit.Limit;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Offsets of the members of broadcast groups. A member that commits nothing for {@link #IDLE_MS} is forgotten; one that
 * stands still is kept by committing the same again, which is written down once in {@link #TOUCH_MS}. A full group refuses
 * new members. Below feature level 4 a new one replaces the longest idle one instead, as in 0.2.0.
 */
public final class MemberDecider {
    /** Members a group may have in a partition. */
    static final int MAX_MEMBERS = 10_000;
    /** A week. */
    public static final long IDLE_MS = 7L * 24 * 3_600_000;

    static final long TOUCH_MS = 3_600_000;
    private static final int FORGOTTEN_AT_ONCE = 1_000;
    private static final int MAX_READERS = 10_000;

    private record Reader(String group, String member) {}

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final GroupOpener opener;
    private final OffsetReads reads;
    /** When members with an offset last fetched from this leader. On a quiet topic their commits are an hour apart. */
    private final Map<Reader, Long> fetchedMs = new LinkedHashMap<>(16, 0.75f, true);

    MemberDecider(Pipeline pipeline, PartitionState applied, GroupOpener opener, OffsetReads reads) {
        this.reads = reads;
        this.pipeline = pipeline;
        this.applied = applied;
        this.opener = opener;
    }

    /** @param offset the request's, within what is retained */
    Decision<Long> decideCommit(CommitOffsetRequest request, long offset, long version, long nowMs) {
        Decision.Refused<Long> refused = Checks.member(request.getMember());
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        ConsumerGroup group = opener.find(request.getGroup());
        MemberOffset stored = group == null ? null : pipeline.view().members.find(group.number(), request.getMember());
        long resets = stored == null ? 0 : stored.resets();
        if (request.hasResets() && request.getResets() != resets) {
            return OffsetDecider.wasReset(request.getGroup());
        }
        if (stored != null
                && stored.offset() == offset
                && stored.metadata().equals(request.getMetadata())
                && time - stored.lastMs() < TOUCH_MS) {
            return pipeline.afterAll(offset);
        }
        ConsumerGroup open = opener.findOrOpen(request.getGroup(), version, time);
        if (open == null) {
            return opener.tooManyGroups();
        }
        if (stored == null && pipeline.view().members.of(open.number()).size() >= MAX_MEMBERS) {
            if (pipeline.keepsLedgers()) {
                return new Decision.Refused<>(
                        ErrorCode.INVALID_ARGUMENT,
                        "group " + open.name() + " already has offsets of " + MAX_MEMBERS
                                + " members in this partition. " + Limit.MEMBER_OFFSETS.advice(),
                        0);
            }
            evictIdlest(open, time);
        }
        MemberOffset moved = new MemberOffset(offset, resets, time, request.getMetadata());
        PutMember record = new PutMember(open.number(), request.getMember(), moved);
        boolean first = pipeline.view().members.of(open.number()).isEmpty() && open.committed() == null;
        return new Decision.Await<>(
                first ? reads.commit(open, offset, Committer.OWNER, record, time) : pipeline.append(record, time),
                offset);
    }

    void fetched(String name, String member, long nowMs) {
        ConsumerGroup group = applied.groups.find(name, applied.head.logStart());
        if (group != null && applied.members.find(group.number(), member) != null) {
            fetchedMs.put(new Reader(name, member), nowMs);
            if (fetchedMs.size() > MAX_READERS) {
                fetchedMs.remove(fetchedMs.keySet().iterator().next());
            }
        }
    }

    private void evictIdlest(ConsumerGroup group, long time) {
        Map<String, MemberOffset> members = pipeline.view().members.of(group.number());
        String idlest = Collections.min(
                        members.entrySet(),
                        Comparator.comparingLong(member -> Math.max(
                                member.getValue().lastMs(),
                                fetchedMs.getOrDefault(new Reader(group.name(), member.getKey()), 0L))))
                .getKey();
        fetchedMs.remove(new Reader(group.name(), idlest));
        pipeline.append(new ForgetMembers(group.number(), List.of(idlest)), time);
    }

    /** Members that are not there yet begin where they like. */
    Decision<Long> decideReset(String name, long offset, long nowMs) {
        ConsumerGroup group = opener.find(name);
        return group == null
                ? pipeline.afterAll(offset)
                : new Decision.Await<>(
                        pipeline.append(new ResetMembers(group.number(), offset), pipeline.time(nowMs)), offset);
    }

    Decision<Integer> decideForget(long nowMs) {
        Decision.Refused<Integer> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        fetchedMs.values().removeIf(fetched -> fetched < time - IDLE_MS);
        List<Member> idle = applied.members.idle(pipeline.expiryCutoff(time, IDLE_MS), FORGOTTEN_AT_ONCE).stream()
                .filter(member -> isIdle(pipeline.view().members.find(member.group(), member.name()), time))
                .toList();
        Map<Integer, List<String>> byGroup = idle.stream()
                .collect(Collectors.groupingBy(
                        Member::group, TreeMap::new, Collectors.mapping(Member::name, Collectors.toList())));
        byGroup.forEach((group, names) -> pipeline.append(new ForgetMembers(group, names), time));
        return pipeline.afterAll(idle.size());
    }

    void forgetIdle(int group, long cutoffMs, long time) {
        List<String> idle = pipeline.view().members.of(group).entrySet().stream()
                .filter(member -> member.getValue().lastMs() < cutoffMs)
                .map(Map.Entry::getKey)
                .toList();
        for (int from = 0; from < idle.size(); from += FORGOTTEN_AT_ONCE) {
            pipeline.append(
                    new ForgetMembers(group, idle.subList(from, Math.min(idle.size(), from + FORGOTTEN_AT_ONCE))),
                    time);
        }
    }

    /** Not, if a commit of the member is on its way: it would be forgotten with what is older. */
    private static boolean isIdle(@Nullable MemberOffset newest, long time) {
        return newest != null && newest.lastMs() < time - IDLE_MS;
    }
}
