package io.raftmq.broker.partition.model.group;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a classic group's retries and dead letters of one queue were stored. A promotion can lose those copies and keep the commit past
 * their originals. Old entries are merged, so the group goes back at most {@link #OVERSHOOT} times as far as it must.
 *
 * @param text the entries, which are not parsed with every pull
 */
public record SendBacks(String text) {
    public static final SendBacks NONE = new SendBacks("");

    private static final Pattern ENTRY = Pattern.compile("[0-9a-f]{1,16}( [0-9a-f]{1,16}){5}");
    private static final int OVERSHOOT = 4;
    /** Beyond it, the entries of the topic that was used least recently are dropped. */
    private static final int MAX_ENTRIES = 64;

    /**
     * @param cluster the hash code of the cluster's id, since positions change their meaning with a recovery or a restore
     * @param held whether positions are held ids rather than offsets
     */
    public record Target(int cluster, long topicUid, int partition, boolean held) {}

    /** Messages from {@code offset} on have copies in the target, up to {@code position}. */
    public record Entry(long offset, Target target, long position) {}

    public SendBacks with(Entry added) {
        List<Entry> same = new ArrayList<>(List.of(added));
        List<Entry> all = new ArrayList<>();
        entries()
                .filter(entry -> entry.target().cluster() == added.target().cluster())
                .forEach(entry -> (entry.target().equals(added.target()) ? same : all).add(entry));
        same.sort(Comparator.comparingLong(Entry::offset));
        long latest = same.get(same.size() - 1).offset();
        for (int i = same.size() - 3; i >= 0; i--) {
            Entry older = same.get(i);
            if (latest - older.offset() <= OVERSHOOT * (latest - same.get(i + 2).offset())) {
                same.set(
                        i,
                        new Entry(
                                older.offset(),
                                older.target(),
                                Math.max(older.position(), same.remove(i + 1).position())));
            }
        }
        all.addAll(same);
        return new SendBacks(all.stream()
                .skip(Math.max(0, all.size() - MAX_ENTRIES))
                .map(SendBacks::format)
                .collect(Collectors.joining(",")));
    }

    /** The offset from which the group must read again. */
    public OptionalLong firstOffset(Predicate<Entry> isLost) {
        return entries().filter(isLost).mapToLong(Entry::offset).min();
    }

    /** A native consumer can store any note, so other text is ignored. */
    private Stream<Entry> entries() {
        return Stream.of(text.split(",", -1)).filter(ENTRY.asMatchPredicate()).map(SendBacks::parse);
    }

    private static String format(Entry entry) {
        Target to = entry.target();
        return "%x %x %x %x %x %x"
                .formatted(
                        entry.offset(),
                        to.cluster(),
                        to.topicUid(),
                        to.partition(),
                        to.held() ? 1 : 0,
                        entry.position());
    }

    private static Entry parse(String entry) {
        long[] n = Stream.of(entry.split(" ", -1))
                .mapToLong(word -> Long.parseUnsignedLong(word, 16))
                .toArray();
        return new Entry(n[0], new Target((int) n[1], n[2], (int) n[3], n[4] != 0), n[5]);
    }
}
