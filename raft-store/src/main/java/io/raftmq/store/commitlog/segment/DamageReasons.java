package io.raftmq.store.commitlog.segment;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells two kinds of a group's damage apart by the reason, which is all that an index file stores of it. If only entries' bytes are
 * corrupt, every index and term is still known, so the replica may vote, and a peer can supply the bytes. Any other damage may have
 * taken entries or truncations without a trace.
 */
public final class DamageReasons {
    private static final Pattern ENTRY = Pattern.compile("entry \\d+ is damaged in \\d+\\.log");

    private DamageReasons() {}

    /** The wording is part of the index file's format. */
    static String corruptEntry(long index, String segment) {
        return "entry " + index + " is damaged in " + segment;
    }

    public static boolean isRepairable(@Nullable String reason) {
        return reason != null && ENTRY.matcher(reason).matches();
    }

    public static boolean isPermanent(@Nullable String reason) {
        return reason != null && !isRepairable(reason);
    }

    /** The first reason is kept, unless it would hide a permanent one. */
    public static String worse(@Nullable String known, String found) {
        return known == null || (isRepairable(known) && isPermanent(found)) ? found : known;
    }
}
