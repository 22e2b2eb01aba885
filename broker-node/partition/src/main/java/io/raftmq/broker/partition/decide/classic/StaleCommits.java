package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.ResetFollowers;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicPull;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A lite pull consumer that has been moved commits its old position until its application polls a message from the new one, however
 * long that takes. The move is stored, and commits are ignored until one is evidently new. This holds the evidence; losing it only
 * prolongs the doubt, which can repeat messages but not skip them.
 */
final class StaleCommits {
    /** A client keeps its position in two places, of which one is copied to the other every few seconds. */
    private static final int MAX_OLD_VALUES = 2;

    private static final int MAX_ENTRIES = 4_096;

    private final Map<Sender, History> histories = new HashMap<>();
    private final Map<Reader, Long> pulls = new HashMap<>();
    private final Map<Reader, Long> seeks = new HashMap<>();

    /** @param client an id or a connection; empty for any client */
    private record Reader(String group, long filter, String client) {
        /** Without an id, any client's pull counts, since a VIP connection does not pull. Soon after a reset, the id is asked for. */
        static Reader of(ClassicQueueRequest commit, ClassicQueue queue, long nowMs) {
            String client = commit.getClientId().isEmpty() && FormerOwners.checksAll(queue, nowMs)
                    ? commit.getConnection()
                    : commit.getClientId();
            return new Reader(commit.getGroup(), commit.getFilters().getOwn(), client);
        }
    }

    private record Sender(String group, long filter, String connection) {
        static Sender of(ClassicQueueRequest request) {
            return new Sender(request.getGroup(), request.getFilters().getOwn(), request.getConnection());
        }
    }

    private static final class History {
        boolean current;
        long last = -1;
        int values;
    }

    static boolean isInDoubt(ClassicQueueRequest request, ClassicQueue queue) {
        return queue.marks().movedFrom() > 0
                && request.getAction() == ClassicAction.CLASSIC_SEEK
                && !request.getOnlyIfHolder();
    }

    /** The highest old commit after a reported move. An earlier move in a deleted topic may have left one beyond the client's position. */
    static long end(ClassicQueueRequest report) {
        boolean ofDeletedTopic = report.getAction() == ClassicAction.CLASSIC_SEEK && report.getRecreated();
        return ofDeletedTopic ? ResetFollowers.UNBOUNDED : report.getMovedFrom();
    }

    void moved(String group, long filter, String connection) {
        histories.keySet().removeIf(sender -> sender.group().equals(group));
        pulls.keySet().removeIf(reader -> reader.group().equals(group));
        seeks.keySet().removeIf(reader -> reader.group().equals(group));
        history(new Sender(group, filter, connection), false);
    }

    /** The client that pulls from this offset may still commit old positions up to {@code staleEnd}. Returns the queue to store. */
    ClassicQueue doubt(String group, ClassicPull pull, long offset, ClassicQueue queue, long staleEnd) {
        moved(group, pull.getFilters().getOwn(), pull.getConnection());
        if (pull.getRewinds()) {
            sought(group, pull, offset);
        }
        return queue.with(queue.marks().withMovedFrom(Math.max(queue.marks().movedFrom(), staleEnd)));
    }

    /** A consumer that begins by asking for the offset has no old one. */
    void queried(ClassicQueueRequest query) {
        history(Sender.of(query), true);
    }

    void pulled(String group, ClassicPull pull, long offset) {
        note(pulls, group, pull, offset);
    }

    void sought(String group, ClassicPull pull, long offset) {
        note(seeks, group, pull, offset);
    }

    private static void note(Map<Reader, Long> offsets, String group, ClassicPull pull, long offset) {
        if (offsets.size() >= MAX_ENTRIES) {
            offsets.clear();
        }
        for (String client : List.of("", pull.getClientId(), pull.getConnection())) {
            offsets.put(new Reader(group, pull.getFilters().getOwn(), client), offset);
        }
    }

    /** Whether all messages that the commit would pass have been fetched by its client since the move. */
    boolean isFetched(ClassicQueueRequest commit, ClassicQueue queue, long nowMs) {
        return commit.getOffset() <= pulls.getOrDefault(Reader.of(commit, queue, nowMs), -1L);
    }

    /** A seek leaves one old value. A commit that skips nothing is either that one, or new. */
    private boolean followsSeek(ClassicQueueRequest commit, ClassicQueue queue, long nowMs) {
        Long sought = seeks.get(Reader.of(commit, queue, nowMs));
        return sought != null && commit.getOffset() <= Math.max(sought, queue.offset());
    }

    /** Old commits never pass the old position, and stop changing once the client has new messages. */
    void committed(ClassicQueueRequest commit, ClassicQueue queue, long nowMs) {
        History history = history(Sender.of(commit), false);
        long offset = commit.getOffset();
        if (offset != history.last && offset > queue.offset() && isFetched(commit, queue, nowMs)) {
            history.values++;
        }
        // An earlier move or seek can have lowered the old position, so a fall counts as the last old value.
        // It shows nothing after a recreation or a recovery: the client may still poll messages of the other history.
        if (offset < history.last && queue.marks().movedFrom() != ResetFollowers.UNBOUNDED) {
            history.values = Math.max(history.values, MAX_OLD_VALUES);
            history.current |= offset <= queue.offset();
        }
        history.current |= followsSeek(commit, queue, nowMs)
                || offset > queue.marks().movedFrom()
                || history.values > MAX_OLD_VALUES;
        history.last = offset;
    }

    /** Whether the sender's commits are evidently from after the move. */
    boolean isCurrent(ClassicQueueRequest commit) {
        History history = histories.get(Sender.of(commit));
        return history != null && history.current;
    }

    private History history(Sender sender, boolean currentIfNew) {
        if (histories.size() >= MAX_ENTRIES) {
            histories.clear();
        }
        return histories.computeIfAbsent(sender, absent -> {
            History history = new History();
            history.current = currentIfNew;
            return history;
        });
    }
}
