package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.decide.common.QueueReaders.Holding;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.story.Event;
import io.raftmq.broker.partition.model.story.EventKind;
import io.raftmq.broker.partition.query.GroupStory;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.WantedSearch;
import io.raftmq.client.wire.proto.CurrentInfo;
import io.raftmq.client.wire.proto.FetchOffsetRequest;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.Assignment;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Completes a FETCH_OFFSET response with who reads the partition, and with the first messages that the group has yet to finish. */
record CurrentMessages(Call call, FetchOffsetRequest request, PartitionRuntime partition, MetadataImage image) {
    private static final int MAX_LISTED = 5;
    private static final int MAX_RUNS_SEARCHED = 256;

    void answer(LeaderContext leader, FetchOffsetResponse.Builder response) {
        response.setListsCurrent(request.getWithCurrent());
        ConsumerGroup group = image.groups().get(request.getGroup());
        if (group == null
                || group.mode() == GroupMode.BROADCAST
                || !request.getDeadLettersOf().isEmpty()) {
            call.answer(response.build());
        } else if (group.mode() == GroupMode.SHARED || leader.machine().groups().takesLeases(group.name())) {
            if (request.getWithCurrent()) {
                leader.machine().groups().firstOutstanding(group.name(), MAX_RUNS_SEARCHED).stream()
                        .limit(MAX_LISTED)
                        .forEach(run -> response.addCurrent(outstanding(leader, run)));
            }
            call.answer(response.build());
        } else {
            answerByOffset(leader, group, response);
        }
    }

    private CurrentInfo outstanding(LeaderContext leader, Run run) {
        long sinceMs = run.failedSinceMs() == 0 && run.leased() ? leasedMs(leader, run) : run.failedSinceMs();
        return CurrentInfo.newBuilder()
                .setOffset(run.first())
                .setHolder(run.leased() ? leader.machine().stories().member(run.member()) : "")
                .setAgeMs(age(leader, sinceMs))
                .setFailures(Math.max(0, run.attempt() - (run.leased() ? 1 : 0)))
                .build();
    }

    private long leasedMs(LeaderContext leader, Run run) {
        GroupStory story = leader.machine().stories().of(request.getGroup(), run.first());
        List<Event> events = story == null ? List.of() : story.events();
        return events.stream()
                .filter(event -> event.kind() == EventKind.LEASED)
                .mapToLong(Event::timeMs)
                .max()
                .orElse(0);
    }

    private void answerByOffset(LeaderContext leader, ConsumerGroup group, FetchOffsetResponse.Builder response) {
        Assignment.Owner owner = image.assignment(group).owners().get(partition.id());
        Holding holding =
                group.classic() || owner != null ? leader.machine().holding(group.name(), leader.nowMs()) : null;
        response.setInFlight(holding == null ? 0 : holding.inFlight());
        if (group.classic()) {
            response.setReader(classicReader(leader, holding));
        }
        if (!request.getWithCurrent() || (response.getOffset() < 0 && holding == null)) {
            call.answer(response.build());
            return;
        }
        CurrentInfo.Builder current = CurrentInfo.newBuilder();
        if (holding != null
                && holding.heldSinceMs() > 0
                && (holding.inFlight() > 0 || !image.isPaused(request.getTopicUid(), group.name()))) {
            current.setHolder(group.classic() || owner == null ? response.getReader() : owner.member())
                    .setAgeMs(age(leader, holding.heldSinceMs()));
        }
        long from = Math.max(leader.leader().stuck().position(group.name()), holding == null ? 0 : holding.from());
        WantedSearch search = new WantedSearch(
                call, partition, WantedSearch.filterOf(group, request.getTopicUid(), image), from, (now, next) -> {
                    if (next.offset() >= 0) {
                        response.addCurrent(current.setOffset(next.offset()));
                    }
                    call.answer(response.build());
                });
        search.run(leader);
    }

    private String classicReader(LeaderContext leader, @Nullable Holding holding) {
        CommittedOffset committed = leader.machine().groups().committed(request.getGroup());
        String locker = committed == null
                ? ""
                : leader.leader().classic().lockHolder(request.getGroup(), committed, leader.classicNow());
        return locker.isEmpty() && holding != null ? holding.client() : locker;
    }

    private static long age(LeaderContext leader, long sinceMs) {
        return sinceMs == 0 ? 0 : Math.max(1, leader.nowMs() - sinceMs);
    }
}
