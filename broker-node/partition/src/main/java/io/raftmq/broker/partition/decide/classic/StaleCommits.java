package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.ResetFollowers;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicPull;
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

    /** @param client empty for any client */
    private record Reader(String group, long filter, String client) {}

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

    void moved(String group, long filter, String connection) {
        histories.keySet().removeIf(sender -> sender.group().equals(group));
        pulls.keySet().removeIf(reader -> reader.group().equals(group));
        history(new Sender(group, filter, connection), false);
    }

    /** A consumer that begins by asking for the offset has no old one. */
    void queried(ClassicQueueRequest query) {
        history(Sender.of(query), true);
    }

    void pulled(String group, ClassicPull pull, long offset) {
        if (pulls.size() >= MAX_ENTRIES) {
            pulls.clear();
        }
        pulls.put(new Reader(group, pull.getFilters().getOwn(), ""), offset);
        pulls.put(new Reader(group, pull.getFilters().getOwn(), pull.getClientId()), offset);
    }

    /** Whether all messages that the commit would pass have been fetched by its client since the move. */
    boolean isFetched(ClassicQueueRequest commit) {
        return commit.getOffset()
                <= pulls.getOrDefault(
                        new Reader(commit.getGroup(), commit.getFilters().getOwn(), commit.getClientId()), -1L);
    }

    /** Old commits never fall, never pass the old position, and stop changing once the client has new messages. */
    void committed(ClassicQueueRequest commit, ClassicQueue queue) {
        History history = history(Sender.of(commit), false);
        long offset = commit.getOffset();
        if (offset != history.last && offset > queue.offset() && isFetched(commit)) {
            history.values++;
        }
        // They do fall after an earlier move, of which a recreated topic or a recovery leaves no trace.
        boolean fell = offset < history.last && queue.marks().movedFrom() != ResetFollowers.UNBOUNDED;
        history.current |= fell || offset > queue.marks().movedFrom() || history.values > MAX_OLD_VALUES;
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
