package io.raftmq.broker.partition;

import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.StateValues;
import io.raftmq.broker.partition.format.UnreadableEntryException;
import io.raftmq.broker.partition.format.layout.DeadLetterLayout;
import io.raftmq.broker.partition.format.layout.GenerationLayout;
import io.raftmq.broker.partition.format.layout.KeyTableLayout;
import io.raftmq.broker.partition.format.layout.TransactionValues;
import io.raftmq.broker.partition.model.Pauses;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.time.Timeline;
import io.raftmq.broker.partition.state.PartitionHead;
import io.raftmq.client.wire.BatchTraits;
import io.raftmq.client.wire.proto.RestoreSurvey;
import io.raftmq.client.wire.proto.RestoreSurveyRequest;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.store.StateReader;
import java.nio.BufferUnderflowException;
import java.util.function.Function;

/** What a restore needs to know of a stored state that no replica has loaded. */
public final class StateSurvey {
    private StateSurvey() {}

    /** Whether the partition has ever queued a message, or holds one. */
    public static boolean hasMessages(StateReader state) {
        byte[] value = state.get(StateKeys.head());
        PartitionHead head = value == null ? null : PartitionHead.decode(value);
        return head != null
                && head.endOffset() + head.held().timed() + head.held().half() > 0;
    }

    /** Adds what these rows hold, and what of it would expire if the partition opened now. */
    public static RestoreSurvey count(RestoreSurveyRequest rows, Function<String, GroupSettings> settings, long nowMs) {
        RestoreSurvey.Builder sum = rows.getBefore().toBuilder();
        try {
            for (int i = 0; i < rows.getKeysCount(); i++) {
                count(
                        rows.getKeys(i).toByteArray(),
                        rows.getValues(i).toByteArray(),
                        rows,
                        settings,
                        nowMs - sum.getClockOffsetMs(),
                        sum);
            }
        } catch (UnreadableEntryException | IndexOutOfBoundsException | BufferUnderflowException e) {
            throw new IllegalArgumentException("the backup's state cannot be read: " + e.getMessage(), e);
        }
        return sum.build();
    }

    private static void count(
            byte[] key,
            byte[] value,
            RestoreSurveyRequest terms,
            Function<String, GroupSettings> settings,
            long nowMs,
            RestoreSurvey.Builder sum) {
        if (isLike(key, StateKeys.head())) {
            PartitionHead head = PartitionHead.decode(value);
            Timeline timeline = head.timeline().afterGrace();
            sum.setClockOffsetMs(timeline.offsetMs());
            Pauses earlier = head.pauses();
            Pauses pauses = terms.getPausesDeadlines() ? earlier.pausedAt(terms.getTimeMs()) : earlier;
            sum.setRetentionCutoffMs(
                    terms.getRetentionMs() < 0
                            ? 0
                            : pauses.cutoff(timeline, 0, nowMs - timeline.offsetMs(), terms.getRetentionMs()));
        } else if (isLike(key, StateKeys.queue(0))) {
            QueueEntry batch = StateValues.queueEntry(StateKeys.longOf(key), value);
            sum.setMessages(sum.getMessages() + batch.count());
            if (batch.storeTimeMs() <= sum.getRetentionCutoffMs()) {
                sum.setBeyondRetention(sum.getBeyondRetention() + batch.count());
            }
        } else if (isLike(key, StateKeys.group(0))) {
            String name = StateValues.group(StateKeys.groupOf(key), value).name();
            long keptMs = settings.apply(name).deadLetterRetentionMs();
            sum.addGroups(name);
            if (!terms.getPausesDeadlines()) {
                sum.putLetterCutoffsMs(StateKeys.groupOf(key), keptMs < 0 ? 0 : nowMs - keptMs);
            }
        } else if (isLike(key, StateKeys.traits(0))) {
            // The store time is in another row; it is no later than the backup.
            long expired = BatchTraits.decodeAll(value).stream()
                    .filter(message -> message.hasTtl() && message.ttlMs() <= nowMs - terms.getTimeMs())
                    .count();
            sum.setBeyondTimeToLive(sum.getBeyondTimeToLive() + expired);
        } else if (isLike(key, TransactionValues.openKey(0))) {
            sum.setTransactions(sum.getTransactions() + 1);
            if (!terms.getPausesDeadlines()
                    && TransactionValues.open(StateKeys.longOf(key), value).expiresAtMs() <= nowMs) {
                sum.setExpiredTransactions(sum.getExpiredTransactions() + 1);
            }
        } else if (DeadLetterLayout.isLetter(key)) {
            sum.setDeadLetters(sum.getDeadLetters() + 1);
            if (DeadLetterLayout.letter(key, value).deadMs()
                    <= sum.getLetterCutoffsMsOrDefault(StateKeys.groupOf(key), 0)) {
                sum.setExpiredLetters(sum.getExpiredLetters() + 1);
            }
        } else {
            long forgetAtMs = GenerationLayout.isRow(key)
                    ? GenerationLayout.expiryOf(key, value)
                    : Math.max(KeyTableLayout.CLAIMS.forgetAtMs(key), KeyTableLayout.DEDUPE.forgetAtMs(key));
            if (forgetAtMs > terms.getTimeMs() && forgetAtMs <= nowMs) {
                sum.setExpiredKeys(sum.getExpiredKeys() + 1);
            }
            sum.setDone(KeyTableLayout.DEDUPE.precedes(key));
        }
    }

    private static boolean isLike(byte[] key, byte[] sample) {
        return key[0] == sample[0];
    }
}
