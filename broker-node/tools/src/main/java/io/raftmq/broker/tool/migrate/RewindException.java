package io.raftmq.broker.tool.migrate;

/** The source has lost messages that were copied, so their offsets are free or hold other messages. */
final class RewindException extends MigrationException {
    private static final long serialVersionUID = 1L;

    private RewindException(String topic, String evidence) {
        super(evidence
                + ". The source lost its newest messages, or its topic was recreated. To keep their copies and copy what took their place, run the mirror once with --topic "
                + topic + " --accept-rewind --until-caught-up");
    }

    static RewindException shorter(String topic, long end, long next) {
        return new RewindException(
                topic, "the source's queue ends at offset " + end + ", but the mirror is at " + next);
    }

    static RewindException replaced(String topic, long offset) {
        return new RewindException(
                topic, "the source's message at offset " + offset + " is not the one that was copied");
    }
}
