package io.raftmq.client.cli.backup;

import java.io.IOException;

/** An object of a backup is missing, damaged, foreign or of a newer format. The message names it. */
public final class BadBackupException extends IOException {
    private static final long serialVersionUID = 1L;

    BadBackupException(String key, String problem) {
        super(key + " " + problem);
    }
}
