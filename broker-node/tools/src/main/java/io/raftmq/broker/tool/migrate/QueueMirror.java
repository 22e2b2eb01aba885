package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.api.InflatedBodies;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatchBuilder;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Copies one queue to one partition. */
final class QueueMirror implements Copier {
    private final Source source;
    private final Room room;
    private final Layout.Link link;
    private final CopyRules rules;

    private volatile Position position;
    private volatile long sourceEnd;
    private Position saved = Position.NONE;
    private long savedNanos = System.nanoTime();
    private long checkDueNanos = System.nanoTime();
    /** The last append failed, or may have. */
    private boolean stale;

    QueueMirror(Source source, Room room, Layout.Link link, Migration.MirrorOptions options, Consumer<String> warn) {
        this.source = source;
        this.link = link;
        this.room = room;
        rules = new CopyRules(
                link.toString(), link.partition().target(), link.partition().topic(), options, warn);
        position = link.position();
    }

    @Override
    public long lag() {
        return Math.max(0, sourceEnd - position.next());
    }

    @Override
    public Step step() {
        boolean refresh = System.nanoTime() - savedNanos > REFRESH_NANOS;
        if (stale || refresh) {
            position = link.partition().locate(position);
            stale = false;
        }
        if (position.uncertain()) {
            rules.lose("retention removed messages from " + link.partition() + " since the last checkpoint, so some"
                    + " from source offset " + position.next() + " on may be copied twice");
            position = position.certain(System.currentTimeMillis());
        }
        Step step;
        try {
            step = copyBatch();
        } catch (RewindException e) {
            rewind(e);
            step = new Step(0, 0, false);
        }
        if (refresh
                || (!position.equals(saved)
                        && (step.caughtUp() || System.nanoTime() - savedNanos > CHECKPOINT_NANOS))) {
            link.partition().checkpoint(position);
            saved = position;
            savedNanos = System.nanoTime();
        }
        return step;
    }

    /** Nothing is held between steps, so memory does not grow with the number of queues. */
    private Step copyBatch() {
        SourceReader reader = new SourceReader(source, link.topic(), link.queue(), position.next());
        List<MessageRecord> copies = new ArrayList<>();
        int bytes = 0;
        long next = position.next();
        do {
            SourceMessage message = reader.peek();
            sourceEnd = reader.end();
            MessageRecord copy;
            try {
                if (reader.offset() > next) {
                    throw new MigrationException(
                            "the source no longer has offsets " + next + " to " + (reader.offset() - 1));
                } else if (message == null) {
                    break;
                }
                copy = message.copy(link.queue());
                if (link.partition().target().featureLevel() < FeatureLevel.ATTRIBUTES
                        && InflatedBodies.needCompression(RecordBatchBuilder.sizeOf(copy))) {
                    throw new MigrationException("the message at offset " + next
                            + " cannot be copied: its size needs feature level " + FeatureLevel.ATTRIBUTES);
                }
            } catch (MigrationException e) {
                if (copies.isEmpty()) {
                    checkContinuity();
                    skip(String.valueOf(e.getMessage()), Math.max(next + 1, reader.offset()));
                    return new Step(0, 0, false);
                }
                break; // the next step starts here
            }
            int size = RecordBatchBuilder.sizeOf(copy);
            if (!copies.isEmpty() && bytes + size > rules.batchBytes()) {
                break;
            }
            copies.add(copy);
            bytes += size;
            next++;
            reader.remove();
        } while (next < reader.end() && copies.size() < MAX_BATCH_MESSAGES);
        // After the read, so that the batch cannot come from a source that changed since the check.
        if (!copies.isEmpty() || System.nanoTime() - checkDueNanos >= 0) {
            checkContinuity();
        }
        return copies.isEmpty() || append(copies, bytes)
                ? new Step(copies.size(), bytes, next >= reader.end())
                : new Step(0, 0, false);
    }

    private void checkContinuity() {
        Continuity.check(source, link, position);
        checkDueNanos = System.nanoTime() + IDLE_CHECK_NANOS;
    }

    private void rewind(RewindException evidence) {
        if (isOvertaken()) {
            return;
        }
        Position rewound = rules.options().acceptRewind() ? Continuity.rewind(source, link, position) : position;
        if (rewound.next() >= position.next()) {
            throw evidence;
        }
        rules.warn()
                .accept(link + " goes back from source offset " + position.next() + " to " + rewound.next()
                        + " because of --accept-rewind; all copies stay");
        position = rewound;
    }

    private void skip(String why, long to) {
        if (!isOvertaken()) {
            rules.lose(why);
            position = position.at(link.queue(), to);
        }
    }

    /** False if the copies must be read again. */
    private boolean append(List<MessageRecord> copies, int bytes) {
        // A partition that has forgotten the producer accepts sequence 0 from anyone.
        if (position.sequence() == 0 && isOvertaken()) {
            return false;
        }
        room.take(link.partition(), bytes, copies.size());
        stale = true;
        try {
            Position after = link.partition().append(position, copies, bytes);
            if (after != null) {
                position = after;
                stale = false;
            }
            return after != null;
        } catch (RaftMqException e) {
            if (isOvertaken()) {
                return false;
            } else if (e.code() == FailureCode.UNKNOWN_PRODUCER) {
                position = position.withNextEpoch();
                return false;
            } else if (e.code() == FailureCode.MESSAGE_TOO_LARGE) {
                rules.raiseSizeLimit(bytes);
            }
            throw e;
        }
    }

    /** Updates the position. True if there are copies that this mirror did not know of: another's, or its own unacknowledged ones. */
    private boolean isOvertaken() {
        Position before = position;
        position = link.partition().locate(before);
        return position.next() != before.next() || !position.history().equals(before.history()) || position.uncertain();
    }

    @Override
    public String toString() {
        return link.toString();
    }
}
