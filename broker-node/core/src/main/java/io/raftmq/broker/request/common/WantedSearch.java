package io.raftmq.broker.request.common;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.SubscribedFilters;
import io.raftmq.broker.partition.decide.StuckMessageDecider.NextWanted;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.replica.read.Sifted;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Finds the first message from an offset on that a group's filters match. A committed offset often names a message before it, which
 * the group never gets. Runs on the partition's loop, in short steps.
 */
public final class WantedSearch {
    private static final int STEP_BYTES = 256 << 10;
    private static final int STEP_BATCHES = 256;
    private static final int MAX_STEPS = 64;

    private final Call call;
    private final PartitionRuntime partition;
    private final Filter filter;
    private final long from;
    private final BiConsumer<LeaderContext, NextWanted> then;
    private long position;
    private int steps;

    /** @param then is not called if the search fails the call */
    public WantedSearch(
            Call call,
            PartitionRuntime partition,
            Filter filter,
            long from,
            BiConsumer<LeaderContext, NextWanted> then) {
        this.call = call;
        this.partition = partition;
        this.filter = filter;
        this.from = from;
        this.then = then;
        this.position = from;
    }

    public static Filter filterOf(ConsumerGroup group, long topicUid, MetadataImage image) {
        return SubscribedFilters.anyOf(
                group, image.topic(topicUid).map(Topic::name).orElse(""), image.canaryPropertyOf(group.name()));
    }

    public void run(LeaderContext leader) {
        position = Math.max(position, leader.machine().logStartOffset());
        if (position >= leader.machine().endOffset() || ++steps > MAX_STEPS) {
            then.accept(leader, new NextWanted(from, -1));
        } else if (filter == Filter.ALL) {
            then.accept(leader, new NextWanted(from, position));
        } else {
            List<QueueEntry> batches = leader.machine().messages().scan(position, STEP_BYTES, STEP_BATCHES);
            leader.sift(batches, filter, sifted -> partition.resume(call, now -> sifted(now, batches, sifted)));
        }
    }

    private void sifted(LeaderContext leader, List<QueueEntry> batches, Sifted sifted) {
        for (int i = 0; i < sifted.passing().size(); i++) {
            QueueEntry batch = batches.get(i);
            int slot = sifted.passing().get(i).nextSetBit((int) Math.max(0, position - batch.baseOffset()));
            if (slot >= 0 && slot < batch.count()) {
                then.accept(leader, new NextWanted(from, batch.baseOffset() + slot));
                return;
            }
            position = batch.endOffset();
        }
        Failure failure = sifted.failure();
        if (failure == null) {
            run(leader);
        } else {
            call.fail(failure);
        }
    }
}
