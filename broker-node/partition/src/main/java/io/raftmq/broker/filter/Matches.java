package io.raftmq.broker.filter;

import java.util.HashMap;
import java.util.Map;

/** A bounded cache of one filter's results for scattered offsets, in words of 64 offsets. */
public final class Matches {
    /** More than the messages of a full outstanding table can lie in. */
    private static final int MAX_WORDS = 1 << 15;

    private static final Word UNKNOWN = new Word();

    private final Map<Long, Word> words = new HashMap<>();

    private static final class Word {
        long passing;
        long failing;
    }

    public void put(long offset, boolean passes) {
        if (words.size() >= MAX_WORDS) {
            words.clear();
        }
        Word word = words.computeIfAbsent(offset / Long.SIZE, index -> new Word());
        if (passes) {
            word.passing |= 1L << offset;
        } else {
            word.failing |= 1L << offset;
        }
    }

    /** Bit {@code i} is set if {@code offset + i} is known to pass, up to the end of the word. */
    public long passingFrom(long offset) {
        return words.getOrDefault(offset / Long.SIZE, UNKNOWN).passing >>> offset;
    }

    /** The same for messages that are known not to pass. */
    public long failingFrom(long offset) {
        return words.getOrDefault(offset / Long.SIZE, UNKNOWN).failing >>> offset;
    }

    public boolean passes(long offset) {
        return (passingFrom(offset) & 1) != 0;
    }

    public boolean fails(long offset) {
        return (failingFrom(offset) & 1) != 0;
    }
}
