package io.raftmq.broker.replica.tier;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.objectstore.Sha256;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures {@code tier.delete.delay} in this node's running time, which no wall clock affects. The waits are saved, so that frequent
 * restarts do not put deletions off for ever; losing them only starts them again. Used by one thread.
 */
final class DeletionDelay {
    static final String FILE = "tier-deletions";

    /** Positions that arrive within this fraction of the delay wait together, as long as the last of them. */
    private static final int STEPS = 24;

    private static final int MAX_SUBJECTS = 100_000;
    private static final int MAX_FILE_BYTES = 64 << 20;

    /** By then another leader has deleted it. */
    private static final long FORGET_AFTER_MS = TimeUnit.DAYS.toMillis(7);

    private record Mark(long position, long sinceMs) {}

    private final long delayMs;
    private final Map<String, List<Mark>> waits = new HashMap<>();
    private boolean savedEmpty = true;

    DeletionDelay(long delayMs) {
        this.delayMs = delayMs;
    }

    long millis() {
        return delayMs;
    }

    /** The first call starts the wait. */
    boolean isDue(String subject, long nowMs) {
        return dueThrough(subject, 1, nowMs) > 0;
    }

    /** Starts the wait for all of a subject up to a position. Returns the highest position that has waited, or 0. */
    long dueThrough(String subject, long position, long nowMs) {
        if (waits.size() >= MAX_SUBJECTS && !waits.containsKey(subject)) {
            return 0;
        }
        List<Mark> marks = waits.computeIfAbsent(subject, same -> new ArrayList<>());
        marks.removeIf(mark -> mark.position() > position); // a restore has gone back
        Mark last = marks.isEmpty() ? null : marks.get(marks.size() - 1);
        if (last == null || last.position() < position) {
            if (last != null && step(last.sinceMs()) == step(nowMs)) {
                marks.remove(last);
            }
            marks.add(new Mark(position, nowMs));
        }
        while (marks.size() > 1 && nowMs - marks.get(1).sinceMs() >= delayMs) {
            marks.remove(0);
        }
        return nowMs - marks.get(0).sinceMs() >= delayMs ? marks.get(0).position() : 0;
    }

    void forget(String subject) {
        waits.remove(subject);
    }

    /** A checksum, and a line with the subject, position and milliseconds of each wait. */
    void save(ObjectStore directory, long nowMs) throws IOException {
        waits.values().removeIf(marks -> nowMs - marks.get(marks.size() - 1).sinceMs() > delayMs + FORGET_AFTER_MS);
        if (waits.isEmpty() && savedEmpty) {
            return;
        }
        StringBuilder lines = new StringBuilder();
        waits.forEach((subject, marks) -> marks.forEach(
                mark -> lines.append(subject + " " + mark.position() + " " + (nowMs - mark.sinceMs()) + "\n")));
        directory.replace(FILE, (checksum(lines.toString()) + "\n" + lines).getBytes(UTF_8));
        savedEmpty = waits.isEmpty();
    }

    void load(ObjectStore directory, long nowMs) throws IOException {
        byte[] content = directory.get(FILE, MAX_FILE_BYTES);
        if (content == null) {
            return;
        }
        savedEmpty = false;
        String[] parts = new String(content, UTF_8).split("\n", 2);
        if (parts.length < 2 || !parts[0].equals(checksum(parts[1]))) {
            throw new IOException("its checksum is wrong");
        }
        for (String line : parts[1].lines().toList()) {
            String[] fields = line.split(" ", 3);
            waits.computeIfAbsent(fields[0], same -> new ArrayList<>())
                    .add(new Mark(Long.parseLong(fields[1]), nowMs - Long.parseLong(fields[2])));
        }
    }

    private long step(long ms) {
        return Math.floorDiv(ms, Math.max(1, delayMs / STEPS));
    }

    private static String checksum(String text) {
        return HexFormat.of().formatHex(Sha256.shortOf(text));
    }
}
