package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import java.util.HashMap;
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

    private record Reader(String group, long filter) {}

    private record Sender(String group, long filter, String connection) {}

    private static final class History {
        boolean current;
        long last = -1;
        int values;
    }

    void moved(ClassicQueueRequest move) {
        histories.keySet().removeIf(sender -> sender.group().equals(move.getGroup()));
        pulls.keySet().removeIf(reader -> reader.group().equals(move.getGroup()));
        history(move, false);
    }

    /** A consumer that begins by asking for the offset has no old one. */
    void queried(ClassicQueueRequest query) {
        history(query, true);
    }

    void pulled(String group, long filter, long offset) {
        if (pulls.size() >= MAX_ENTRIES) {
            pulls.clear();
        }
        pulls.put(new Reader(group, filter), offset);
    }

    /** Whether all messages that the commit would pass have been fetched since the move. */
    boolean isFetched(ClassicQueueRequest commit) {
        return commit.getOffset()
                <= pulls.getOrDefault(
                        new Reader(commit.getGroup(), commit.getFilters().getOwn()), -1L);
    }

    /** Old commits never fall, never pass the old position, and stop changing once the client has new messages. */
    boolean ignores(ClassicQueueRequest commit, ClassicQueue queue) {
        History history = history(commit, false);
        long offset = commit.getOffset();
        if (offset != history.last && offset > queue.offset() && isFetched(commit)) {
            history.values++;
        }
        history.current |=
                offset < history.last || offset > queue.marks().movedFrom() || history.values > MAX_OLD_VALUES;
        history.last = offset;
        return !history.current;
    }

    private History history(ClassicQueueRequest request, boolean currentIfNew) {
        if (histories.size() >= MAX_ENTRIES) {
            histories.clear();
        }
        return histories.computeIfAbsent(
                new Sender(request.getGroup(), request.getFilters().getOwn(), request.getConnection()), sender -> {
                    History history = new History();
                    history.current = currentIfNew;
                    return history;
                });
    }
}
