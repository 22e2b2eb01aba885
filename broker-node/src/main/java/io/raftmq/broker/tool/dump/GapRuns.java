package io.raftmq.broker.tool.dump;

/** Reports consecutive unreadable numbers, such as offsets, as one gap. Closing reports the last. */
final class GapRuns implements AutoCloseable {
    private final Output output;
    private final String subject;
    private long first;
    private long last = -1;

    /** @param subject what the numbers are, as in "topic t partition 0: offsets" */
    GapRuns(Output output, String subject) {
        this.output = output;
        this.subject = subject;
    }

    void add(long from, long to) {
        if (last < 0 || from != last + 1) {
            close();
            first = from;
        }
        last = to;
    }

    @Override
    public void close() {
        if (last >= 0) {
            output.gap(subject + " " + first + " to " + last + " are missing or corrupt");
            last = -1;
        }
    }
}
