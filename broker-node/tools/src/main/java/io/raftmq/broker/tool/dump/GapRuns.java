package io.raftmq.broker.tool.dump;

/** Reports consecutive unreadable numbers, such as offsets, as one gap. Closing reports the last. */
final class GapRuns implements AutoCloseable {
    static final String CORRUPT = "missing or corrupt";

    private final Output output;
    private final String subject;
    private String reason = "";
    private long first;
    private long last = -1;

    /** @param subject what the numbers are, as in "topic t partition 0: offsets" */
    GapRuns(Output output, String subject) {
        this.output = output;
        this.subject = subject;
    }

    void add(long from, long to) {
        add(from, to, CORRUPT);
    }

    /** @param why completes "offsets 1 to 2 are" */
    void add(long from, long to, String why) {
        if (last < 0 || from != last + 1 || !why.equals(reason)) {
            close();
            reason = why;
            first = from;
        }
        last = to;
    }

    @Override
    public void close() {
        if (last >= 0) {
            output.gap(subject + " " + first + " to " + last + " are " + reason);
            last = -1;
        }
    }
}
