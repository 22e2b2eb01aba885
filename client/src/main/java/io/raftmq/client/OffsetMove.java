package io.raftmq.client;

/**
 * The effect of a reset in one partition; see {@link Admin#previewReset(String, String, StartFrom)}.
 *
 * @param before the group's progress before the reset
 * @param offset the next offset to consume after it
 */
public record OffsetMove(GroupDescription.Progress before, long offset) {

    public TopicPartition partition() {
        return before.partition();
    }

    /**
     * Returns the group's lag after the reset. A value below {@code before().lag()} means that messages are skipped.
     */
    public long lag() {
        return Math.max(0, before.endOffset() - offset);
    }
}
