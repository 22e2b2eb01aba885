package io.raftmq.broker.tool.migrate;

/** A step cannot continue, and repeating it unchanged will not help. */
class MigrationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MigrationException(String message) {
        super(message);
    }
}
