package io.raftmq.broker.request.common;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.metrics.BrokerCounters;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.request.quota.Allowance;
import io.raftmq.broker.request.quota.CatchUpPace;
import io.raftmq.broker.request.quota.LeaderShares;
import io.raftmq.broker.request.quota.Pause;
import io.raftmq.broker.request.quota.Quotas;
import io.raftmq.broker.request.quota.Quotas.Drawers;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets requests in as the quotas say, or answers them with the time to wait; and has readers of old messages give way to those who
 * send.
 */
public final class FlowControl {
    /** Who reads messages of this age is catching up. */
    private static final int OLD_MS = 1_000;

    private final Quotas quotas;
    private final Supplier<MetadataImage> image;
    private final LeaderShares shares;
    private final CatchUpPace pace;
    private final BrokerCounters counters;

    FlowControl(
            Quotas quotas,
            Supplier<MetadataImage> image,
            LeaderShares shares,
            CatchUpPace pace,
            BrokerCounters counters) {
        this.quotas = quotas;
        this.image = image;
        this.shares = shares;
        this.pace = pace;
        this.counters = counters;
    }

    /** Whether so much may be sent to a topic; if not, the call is failed. */
    public boolean admitsSend(Call call, long topicUid, int messages, int bytes) {
        pace.sendCame();
        return quotas.isEmpty() || noWait(call, quotas.send(drawers(call, topicUid, null), messages, bytes));
    }

    /** Whether anything may be received from a topic, for a group or (null) by who is in none; if not, the call is failed. */
    public boolean admitsReceive(Call call, long topicUid, @Nullable String group) {
        return quotas.isEmpty() || noWait(call, quotas.receive(drawers(call, topicUid, group)));
    }

    /** Whether a group must move past filtered messages at once, because they count for a backlog limit until then. */
    public boolean skipsPromptly(long topicUid) {
        return image.get().hasBacklogLimit(topicUid);
    }

    /** See {@link MetadataImage#isPaused}. */
    public boolean isPaused(long topicUid, String group) {
        return image.get().isPaused(topicUid, group);
    }

    /** What the quotas allow the next answer of one of the topic's partitions to carry. */
    public Allowance allowance(Call call, long topicUid, @Nullable String group) {
        if (quotas.isEmpty()) {
            return Allowance.UNLIMITED;
        }
        MetadataImage now = image.get();
        int partitions =
                now.topic(topicUid).map(topic -> now.partitionsOf(topic).size()).orElse(1);
        return quotas.allowance(drawers(call, topicUid, group), Math.max(1, partitions));
    }

    /** Messages were handed out, with their whole batches. */
    public void received(Call call, long topicUid, @Nullable String group, long messages, List<QueueEntry> batches) {
        received(
                call,
                topicUid,
                group,
                messages,
                batches.stream().mapToLong(QueueEntry::length).sum());
    }

    /** Messages were handed out, in so many bytes. On any thread. */
    public void received(Call call, long topicUid, @Nullable String group, long messages, long bytes) {
        if (messages > 0 && !quotas.isEmpty()) {
            quotas.received(drawers(call, topicUid, group), messages, bytes);
        }
    }

    /** For how long the reader of these batches is held back, and how many of them it gets then. */
    public Pause pause(LeaderContext leader, List<QueueEntry> batches) {
        if (batches.isEmpty() || leader.nowMs() - batches.get(0).storeTimeMs() < OLD_MS) {
            return new Pause(0, batches.size());
        }
        Pause pause = Pause.before(batches.size(), first -> pauseNanos(leader, batches.subList(0, first)));
        pace.pauses(pause.nanos());
        counters.heldBack(pause.nanos());
        return pause;
    }

    private long pauseNanos(LeaderContext leader, List<QueueEntry> batches) {
        int messages = batches.stream().mapToInt(QueueEntry::count).sum();
        long bytes = batches.stream().mapToLong(QueueEntry::length).sum();
        return pace.pauseNanos(messages, bytes, leader.arrivingPerSecond());
    }

    private Drawers drawers(Call call, long topicUid, @Nullable String group) {
        Topic topic = image.get().topic(topicUid).orElse(null);
        String client = call.caller().clientId();
        return topic == null
                ? new Drawers(null, group, client, 1)
                : new Drawers(topic.name(), group, client, shares.of(topic));
    }

    private static boolean noWait(Call call, int waitMs) {
        if (waitMs > 0) {
            call.fail(Failures.of(
                    ErrorCode.QUOTA_EXCEEDED,
                    "throttled: a quota of the topic, the group or the client is exceeded",
                    waitMs));
        }
        return waitMs == 0;
    }
}
