package io.raftmq.broker.partition.query;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.DormantGroup;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.scan.DeadLetterIndex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What lies in the dead letter queues of a partition's groups. Reads the applied state. */
public final class DeadLetterQueues {
    private final PartitionState state;
    private final MessagePlaces places;

    public DeadLetterQueues(PartitionState state, MessagePlaces places) {
        this.state = state;
        this.places = places;
    }

    /** A dead letter as what the queue would hold, to read its batch. */
    public static QueueEntry entryOf(DeadLetter letter) {
        return DeadLetterIndex.entry(letter);
    }

    /** Letters of all groups. */
    public long held() {
        return state.groups.dormant().deadLetters()
                + state.groups.held().stream()
                        .mapToLong(group -> group.deadLetters().held())
                        .sum();
    }

    /** Letters of a group. */
    public long held(String group) {
        DormantGroup dormant = state.groups.dormant().find(group);
        if (dormant != null) {
            return dormant.deadLetters();
        }
        ConsumerGroup found = find(group);
        return found == null ? 0 : found.deadLetters().held();
    }

    /** The number that a group's next letter gets. */
    public long end(String group) {
        ConsumerGroup found = find(group);
        return found == null ? 0 : found.deadLetters().next();
    }

    /** The number of the latest letter at that offset of the partition; the next letter's if there is none. */
    public long numberAt(String group, long offset) {
        DeadLetterIndex index = places.lettersOf(group);
        DeadLetter letter = index == null || offset < 0 ? null : index.letterOf(offset);
        return letter == null ? end(group) : letter.number();
    }

    /** Those of the numbered letters that are still there. */
    public List<DeadLetter> find(String group, Collection<Long> numbers) {
        DeadLetterIndex index = places.lettersOf(group);
        return index == null
                ? List.of()
                : numbers.stream()
                        .filter(number -> number >= 0)
                        .map(index::letter)
                        .filter(Objects::nonNull)
                        .toList();
    }

    /** Whether a reader with leases, by its name in the partition, has finished with all these letters. */
    public boolean hasConsumed(String reader, List<DeadLetter> letters) {
        ConsumerGroup found = find(reader);
        return letters.stream()
                .allMatch(letter -> found != null
                        && letter.number() < found.cursor()
                        && found.outstanding()
                                .within(letter.number(), letter.number() + 1)
                                .isEmpty());
    }

    /** How far the group's letters are mirrored or, in its dead-letter topic, how far the copies have become letters. */
    public long transferred(String group) {
        CommittedOffset position = new GroupStandings(state).committed(DeadLetterNames.ofMirror(group));
        return position == null ? 0 : Math.max(0, position.offset());
    }

    /** A group's letters in order, from a number on, at most {@code most}. */
    public List<DeadLetter> scan(String group, long from, int most) {
        return scan(group, from, most, letter -> true);
    }

    /** The same, of the letters that are wanted. */
    public List<DeadLetter> scan(String group, long from, int most, Predicate<DeadLetter> wanted) {
        List<DeadLetter> letters = new ArrayList<>();
        DeadLetterIndex index = places.lettersOf(group);
        if (index != null && most > 0) {
            index.scan(from, letter -> {
                if (wanted.test(letter)) {
                    letters.add(letter);
                }
                return letters.size() < most;
            });
        }
        return letters;
    }

    /** The number of a group's first letter that became one at or after a time; the next letter's if there is none. */
    public long firstSince(String group, long timeMs) {
        long low = 0;
        long high = end(group);
        while (low < high) { // their times rise with their numbers
            long middle = low + (high - low) / 2;
            List<DeadLetter> letter = scan(group, middle, 1);
            if (letter.isEmpty() || state.head.timeline().toClock(letter.get(0).deadMs()) >= timeMs) {
                high = middle;
            } else {
                low = letter.get(0).number() + 1;
            }
        }
        List<DeadLetter> first = scan(group, low, 1);
        return first.isEmpty() ? end(group) : first.get(0).number();
    }

    private @Nullable ConsumerGroup find(String group) {
        return state.groups.find(group, state.head.logStart());
    }
}
