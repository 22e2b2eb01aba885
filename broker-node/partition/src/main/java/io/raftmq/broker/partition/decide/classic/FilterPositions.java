package io.raftmq.broker.partition.decide.classic;

import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.MessageClass;
import io.raftmq.broker.partition.model.group.ClassPositions;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.client.wire.proto.ClassicFilters;
import io.raftmq.client.wire.proto.ClassicPull;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A position for each filter of a classic group whose members read one queue side by side. The stored offset is the lowest position,
 * so all filters can continue from there under a new leader. Beside canaries each position is {@linkplain ClassPositions stored} too.
 */
final class FilterPositions {
    private static final int MAX_ENTRIES = 1_024;
    private static final long SEARCH_EVERY_MS = 1_000;

    /** A push consumer commits past unmatched messages itself, unless it has not pulled for so long. */
    private static final long ABSENT_AFTER_MS = 3_000;

    private static final class Position {
        long offset = -1;
        /** The filter matches nothing from here to the offset. */
        long unmatchedFrom = -1;
        /** The offset of the last match that a search has found. */
        long match = -1;
        /** What former sides had finished at that search. If that changes, the match may be finished too. */
        Set<Filter> finishedAtMatch = Set.of();
        /** The lowest offset that was pulled since the last reader began. */
        long firstPulled;

        long nextSearchMs;
    }

    private final Map<Long, Position> positions = new HashMap<>();

    /** The filter of each client that began at its filter's position. Any other may have passed over wanted messages. */
    private final Map<String, Long> readers = new HashMap<>();

    /** Each client's last commit since it took the queue or sought. To repeat it is not a seek. */
    private final Map<String, Long> commits = new HashMap<>();

    /** The filters that have had a position beside canaries. */
    private final Set<Long> sides = new HashSet<>();

    private ClassicQueue stored;

    /** The client that last committed, if the split was over by then. */
    private String soleReader = "";

    FilterPositions(ClassicQueue stored) {
        this.stored = stored;
    }

    /** Starts all filters again from the stored offset if a reset or a tool has moved it back. */
    void follow(ClassicQueue queue) {
        if (queue.resets() != stored.resets()
                || queue.offset() < stored.offset()
                || positions.size() + Math.max(readers.size(), commits.size()) + sides.size() > MAX_ENTRIES) {
            positions.clear();
            readers.clear();
            commits.clear();
            sides.clear();
        }
        stored = queue;
    }

    long of(long filter) {
        Position position = positions.get(filter);
        return position == null ? storedOf(filter) : Math.max(storedOf(filter), position.offset);
    }

    private long storedOf(long filter) {
        return Math.max(stored.offset(), stored.marks().classes().of(filter));
    }

    private long unmatchedFrom(long filter) {
        Position position = positions.get(filter);
        return position == null || position.offset < storedOf(filter) ? storedOf(filter) : position.unmatchedFrom;
    }

    private Position position(long filter) {
        return positions.computeIfAbsent(filter, absent -> new Position());
    }

    /** Whether a client may begin there. A search can have moved the position since the client asked for it. */
    boolean isAt(long filter, long offset, long logStart) {
        return offset >= Math.max(unmatchedFrom(filter), logStart) && offset <= Math.max(of(filter), logStart);
    }

    boolean isReader(String client, long filter) {
        return Long.valueOf(filter).equals(readers.get(client));
    }

    void admit(String client, ClassicFilters filters, long offset) {
        forgetFormerSides(filters);
        long filter = filters.getOwn();
        position(filter).firstPulled = offset;
        readers.put(client, filter);
        if (soleReader.equals(client)) {
            soleReader = ""; // it begins another split
        }
    }

    /**
     * The new reader may be given a former side's messages again. If that side returned to a position that only this leader knows, the
     * last delivery would be one of these, and not the newest message.
     */
    private void forgetFormerSides(ClassicFilters filters) {
        Set<Long> current = all(filters).boxed().collect(Collectors.toSet());
        sides.removeAll(current);
        positions.keySet().removeAll(sides);
        readers.values().removeAll(sides);
        sides.clear();
        if (filters.getDeclared() != 0) {
            sides.addAll(current);
        }
    }

    /**
     * Whether an orderly member may still hold messages of this canary, which it fetched before the canary came. They must not be
     * delivered after the canary's. Canaries lock their effective filters, and stable members their declared ones.
     */
    boolean awaitsHandover(String client, ClassicFilters filters, ClassicQueue live) {
        List<Long> others = filters.getOthersList();
        return filters.getCanary()
                && live.marks().locks().entrySet().stream()
                        .filter(lock -> !lock.getValue().equals(client) && !others.contains(lock.getKey()))
                        .anyMatch(lock -> !others.contains(readers.getOrDefault(lock.getValue(), 0L)));
    }

    /** Whether an orderly stable member may have fetched a new canary's messages, which a search has since passed for its filter. */
    boolean mustHandOver(ClassicPull pull, long offset, ClassicQueue live) {
        ClassicFilters filters = pull.getFilters();
        return pull.getPrefetched()
                && filters.getDeclared() != 0
                && !filters.getCanary()
                && offset > unmatchedFrom(filters.getOwn())
                && live.marks().locks().containsValue(pull.getClientId());
    }

    void dismiss(String client) {
        readers.remove(client);
    }

    void forgetCommit(String client) {
        commits.remove(client);
    }

    /** Notes a reader's pull. */
    void pulled(ClassicPull pull, long offset, long nowMs) {
        if (pull.getRewinds() || offset < commits.getOrDefault(pull.getClientId(), 0L)) {
            forgetCommit(pull.getClientId());
        }
        Position position = position(pull.getFilters().getOwn());
        position.firstPulled = Math.min(position.firstPulled, offset);
        if (pull.getCommitOffset() > 0 && !pull.getLite()) {
            position.nextSearchMs = nowMs + ABSENT_AFTER_MS;
        }
    }

    /** The filters that are behind a pull's offset, and not known to be at a match. */
    List<UnsearchedRange> dueSearches(ClassicFilters filters, long offset, long logStart, long nowMs) {
        List<UnsearchedRange> due = new ArrayList<>();
        all(filters).forEach(filter -> {
            Position position = position(filter);
            long from = Math.max(of(filter), logStart);
            if (from < offset && nowMs >= position.nextSearchMs) {
                UnsearchedRange range = unsearched(filters, filter, from, offset);
                if (from != position.match || !range.finished().equals(position.finishedAtMatch)) {
                    position.nextSearchMs = nowMs + SEARCH_EVERY_MS;
                    due.add(range);
                }
            }
        });
        return due;
    }

    /** Ends at the next position of a former side, so that the same messages are finished throughout. */
    private UnsearchedRange unsearched(ClassicFilters filters, long filter, long from, long offset) {
        long to = offset;
        Set<Filter> finished = new HashSet<>();
        for (ClassPositions.Entry entry : stored.marks().classes().entries()) {
            if (entry.offset() > from && isFormer(entry, filters)) {
                to = Math.min(to, entry.offset());
                finished.add(entry.messages().filter());
            }
        }
        return new UnsearchedRange(filter, of(filter), to, finished);
    }

    /** Whether no running member reads the class. A message that the filters of two running members match goes to both. */
    static boolean isFormer(ClassPositions.Entry entry, ClassicFilters filters) {
        return entry.filter() != filters.getOwn()
                && filters.getClassesList().stream()
                        .noneMatch(each -> each.getLive() && each.getId() == entry.filter());
    }

    /** See {@link SplitGroups#passUnmatched}. */
    boolean passUnmatched(UnsearchedRange range, long next, boolean matched) {
        if (of(range.filter()) != range.from()) {
            return false; // a commit, a reset or another search came first
        }
        Position position = position(range.filter());
        position.unmatchedFrom = unmatchedFrom(range.filter());
        position.offset = Math.min(next, range.to());
        position.match = matched ? next : -1;
        position.finishedAtMatch = range.finished();
        return !matched && next < range.to();
    }

    long lowest(ClassicFilters filters) {
        return all(filters).map(this::of).min().orElseThrow();
    }

    private static LongStream all(ClassicFilters filters) {
        return LongStream.concat(
                LongStream.of(filters.getOwn()),
                filters.getOthersList().stream().mapToLong(Long::longValue));
    }

    /** Beside canaries, only a stable member's seek moves a position back. A lite pull consumer repeats its last commit for ever. */
    boolean keepsPosition(ClassicFilters filters, long offset) {
        long own = filters.getOwn();
        return filters.getDeclared() != 0
                && offset <= of(own)
                && (filters.getCanary() || offset >= unmatchedFrom(own) || offset < position(own).firstPulled);
    }

    /**
     * Returns the queue to store.
     *
     * @param messages what the client's filter matches, if its position is to be stored
     */
    ClassicQueue commit(
            String client, ClassicFilters filters, long offset, ClassicQueue queue, Optional<MessageClass> messages) {
        soleReader = filters.getSplit() || filters.getOthersCount() > 0 ? "" : client;
        boolean repeated = Long.valueOf(offset).equals(commits.put(client, offset));
        boolean keeps = keepsPosition(filters, offset)
                || (repeated && filters.getDeclared() != 0 && offset <= of(filters.getOwn()));
        Position position = position(filters.getOwn());
        position.unmatchedFrom = keeps ? unmatchedFrom(filters.getOwn()) : offset;
        position.offset = keeps ? of(filters.getOwn()) : offset;
        long lowest = filters.getOthersList().stream().mapToLong(this::of).reduce(position.offset, Math::min);
        ClassicQueue next = queue.at(lowest);
        // A search can move a filter's position ahead of its reader.
        long behindAll = all(filters).map(this::unmatchedFrom).reduce(lowest, Math::min);
        // Below every pull, this is a lite pull consumer's old commit. If it is a seek, its pull rewinds the classes.
        ClassicQueue known = offset < position.firstPulled ? queue : next;
        ClassPositions classes =
                known.marks().classes().beyond(behindAll).without(entry -> entry.filter() == filters.getOwn());
        if (messages.isPresent() && position.offset > lowest) {
            classes = classes.with(new ClassPositions.Entry(filters.getOwn(), messages.get(), position.offset));
        }
        stored = next.with(next.marks().withClasses(classes));
        return stored;
    }

    /** Whether the client has passed over nothing that the group still wants. */
    boolean isSoleReader(String client) {
        return soleReader.equals(client) && readers.containsKey(client);
    }

    /** The queue as the members with this filter see it. */
    ClassicQueue view(ClassicQueue queue, ClassicFilters filters, boolean mustMove) {
        return new ClassicQueue(
                of(filters.getOwn()),
                queue.resets(),
                queue.resetPending() || mustMove,
                QueueLocks.holder(queue, QueueLocks.filterOf(filters)),
                queue.marks());
    }
}
