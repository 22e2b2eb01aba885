package io.raftmq.broker.partition.model.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a new leader has to know of a classic group besides its offset and lock. Usually nothing, and always nothing below feature
 * level 4. In the group's note each mark is {@link #SEPARATOR}, a letter and a value without a semicolon.
 *
 * @param movedFrom a lite pull consumer was moved from this offset, and may still commit up to it; 0 if none
 * @param split filters have read side by side, so a client may be ahead of messages that it now wants
 * @param locks the holder of each filter's lock
 * @param broadcasters the hash codes of the ids of the broadcasting clients that have read this queue
 * @param verified hashes of the clients that have pulled from a valid position since a recent recovery
 * @param sendBacks recorded only in a cluster with a standby site
 * @param firstPulled where a group without an offset began, or {@link CommittedOffset#NONE}. This and the following need feature level 5
 * @param followers null unless there was a recent reset
 * @param unrenewedMs by a hash of its holder, for how long a lock has at least not been renewed
 */
public record ClassicMarks(
        long movedFrom,
        boolean split,
        Map<Long, String> locks,
        Set<Integer> broadcasters,
        Set<Integer> verified,
        SendBacks sendBacks,
        long firstPulled,
        @Nullable ResetFollowers followers,
        Map<Integer, Long> unrenewedMs) {
    public static final ClassicMarks NONE = new ClassicMarks(
            0, false, Map.of(), Set.of(), Set.of(), SendBacks.NONE, CommittedOffset.NONE, null, Map.of());

    static final String SEPARATOR = "\u0001";

    /** Leaves room for the rest of a note, which has at most 16 KiB. */
    private static final int MAX_CHARS = 15_000;

    public ClassicMarks {
        locks = Map.copyOf(locks);
        broadcasters = Set.copyOf(broadcasters);
        verified = Set.copyOf(verified);
        unrenewedMs = Map.copyOf(unrenewedMs);
    }

    static ClassicMarks parse(String text) {
        if (text.isEmpty()) {
            return NONE;
        }
        long movedFrom = 0;
        boolean split = false;
        SendBacks sendBacks = SendBacks.NONE;
        Map<Long, String> locks = new HashMap<>();
        Set<Integer> broadcasters = new HashSet<>();
        Set<Integer> verified = new HashSet<>();
        long firstPulled = CommittedOffset.NONE;
        ResetFollowers followers = null;
        Map<Integer, Long> unrenewedMs = new HashMap<>();
        try {
            for (String mark : text.substring(1).split(SEPARATOR, -1)) {
                String[] value = mark.substring(1).split("=", 2);
                switch (mark.charAt(0)) {
                    case 'm' -> movedFrom = Long.parseLong(value[0]);
                    case 'r' -> sendBacks = new SendBacks(value[0]);
                    case 's' -> split = true;
                    case 'l' ->
                        locks.put(
                                Long.parseLong(value[0]),
                                new String(Base64.getDecoder().decode(value[1]), UTF_8));
                    case 'b' -> broadcasters.add(Integer.parseUnsignedInt(value[0], 16));
                    case 'v' -> verified.add(Integer.parseUnsignedInt(value[0], 16));
                    case 'p' -> firstPulled = Long.parseLong(value[0]);
                    case 'f' -> followers = ResetFollowers.parse(value[0]);
                    case 'u' -> unrenewedMs.put(Integer.parseUnsignedInt(value[0], 16), Long.parseLong(value[1]));
                    default -> throw new IllegalArgumentException(mark);
                }
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException noteOfNativeConsumer) {
            return NONE;
        }
        return new ClassicMarks(
                movedFrom, split, locks, broadcasters, verified, sendBacks, firstPulled, followers, unrenewedMs);
    }

    String text() {
        StringBuilder text = new StringBuilder();
        if (movedFrom > 0) {
            text.append(SEPARATOR + "m").append(movedFrom);
        }
        if (split) {
            text.append(SEPARATOR + "s");
        }
        new TreeMap<>(locks)
                .forEach((filter, holder) -> text.append(SEPARATOR + "l")
                        .append(filter)
                        .append('=')
                        .append(Base64.getEncoder().encodeToString(holder.getBytes(UTF_8))));
        new TreeSet<>(broadcasters).forEach(hash -> text.append(SEPARATOR + "b").append(Integer.toHexString(hash)));
        new TreeSet<>(verified).forEach(hash -> text.append(SEPARATOR + "v").append(Integer.toHexString(hash)));
        if (!sendBacks.text().isEmpty()) {
            text.append(SEPARATOR + "r").append(sendBacks.text());
        }
        if (firstPulled != CommittedOffset.NONE) {
            text.append(SEPARATOR + "p").append(firstPulled);
        }
        if (followers != null) {
            text.append(SEPARATOR + "f").append(followers.text());
        }
        new TreeMap<>(unrenewedMs)
                .forEach((hash, ms) -> text.append(SEPARATOR + "u")
                        .append(Integer.toHexString(hash))
                        .append('=')
                        .append(ms));
        return text.toString();
    }

    /** Whether a note has room for them. */
    public boolean fit() {
        return text().length() <= MAX_CHARS;
    }

    public ClassicMarks withMovedFrom(long offset) {
        return new ClassicMarks(
                offset, split, locks, broadcasters, verified, sendBacks, firstPulled, followers, unrenewedMs);
    }

    public ClassicMarks withSplit(boolean isSplit) {
        return new ClassicMarks(
                movedFrom, isSplit, locks, broadcasters, verified, sendBacks, firstPulled, followers, unrenewedMs);
    }

    public ClassicMarks withLocks(Map<Long, String> holders) {
        return new ClassicMarks(
                movedFrom, split, holders, broadcasters, verified, sendBacks, firstPulled, followers, unrenewedMs);
    }

    public ClassicMarks withSendBacks(SendBacks sent) {
        return new ClassicMarks(
                movedFrom, split, locks, broadcasters, verified, sent, firstPulled, followers, unrenewedMs);
    }

    public ClassicMarks withVerified(Set<Integer> clients) {
        return new ClassicMarks(
                movedFrom, split, locks, broadcasters, clients, sendBacks, firstPulled, followers, unrenewedMs);
    }

    public ClassicMarks withBroadcaster(String client) {
        Set<Integer> all = new HashSet<>(broadcasters);
        all.add(client.hashCode());
        return new ClassicMarks(movedFrom, split, locks, all, verified, sendBacks, firstPulled, followers, unrenewedMs);
    }

    public ClassicMarks withFirstPulled(long offset) {
        return new ClassicMarks(
                movedFrom, split, locks, broadcasters, verified, sendBacks, offset, followers, unrenewedMs);
    }

    public ClassicMarks withFollowers(@Nullable ResetFollowers clients) {
        return new ClassicMarks(
                movedFrom, split, locks, broadcasters, verified, sendBacks, firstPulled, clients, unrenewedMs);
    }

    public ClassicMarks withUnrenewed(Map<Integer, Long> ms) {
        return new ClassicMarks(movedFrom, split, locks, broadcasters, verified, sendBacks, firstPulled, followers, ms);
    }
}
