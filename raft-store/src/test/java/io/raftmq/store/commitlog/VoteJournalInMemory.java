package io.raftmq.store.commitlog;

import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.write.Request;
import io.raftmq.store.commitlog.write.VoteFile;
import io.raftmq.store.commitlog.write.VoteRequest;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** A vote journal for tests of who writes to it: its disk can be full for one write and have room for the next. */
public final class VoteJournalInMemory {
    private final VoteFile file;
    private boolean full;

    public VoteJournalInMemory() throws IOException {
        file = VoteFile.open(new SimulatedDisk(new Random(1)), () -> 1, 0, false);
    }

    public VoteJournal journal() {
        return new VoteJournal(file, this::run);
    }

    public void full(boolean now) {
        full = now;
    }

    private void run(Request request) {
        if (full) {
            throw new LogFullException("no room for votes");
        }
        try {
            file.write(List.of((VoteRequest) request));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
