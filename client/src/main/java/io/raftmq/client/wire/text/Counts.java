package io.raftmq.client.wire.text;

/** Writes a number with its noun: 1 topic, 2 topics. */
public final class Counts {
    private Counts() {}

    /** For a noun whose plural ends in an added s. */
    public static String of(long count, String noun) {
        return of(count, noun, noun + "s");
    }

    public static String of(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }
}
