package io.raftmq.client.objectstore;

import java.io.IOException;

/** An object of a backup is missing, damaged, foreign or of a newer format. The message names it. */
public final class BadBackupException extends IOException {
    private static final long serialVersionUID = 1L;

    public BadBackupException(String key, String problem) {
        super(key + " " + problem);
    }

    public static BadBackupException newer(String key, int version, int supported) {
        return new BadBackupException(
                key,
                "has format version " + version + ", and this tool reads up to " + supported + ": use a newer RaftMQ");
    }
}
