package io.raftmq.broker.tool.recovery;

import io.raftmq.broker.cluster.NotTakenException;
import io.raftmq.broker.cluster.identity.IdentityException;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.store.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What recoveries leave in a data directory. A plan's file is renamed from step to step, atomically:
 *
 * <pre>
 * recovery.prepared --&gt; recovery.started --&gt; recovery.N.done
 * </pre>
 */
public final class RecoveryFiles {
    private final Path directory;
    private final Path prepared;
    private final Path started;
    private final Path fenced;

    public RecoveryFiles(Path directory) {
        this.directory = directory;
        this.prepared = directory.resolve("recovery.prepared");
        this.started = directory.resolve("recovery.started");
        this.fenced = directory.resolve("fenced");
    }

    /** Refuses the start of a node that is fenced, or in the middle of a recovery. */
    public void checkStartable() throws IdentityException, NotTakenException {
        if (isFenced()) {
            throw new NotTakenException(fencedMessage());
        }
        if (isPending()) {
            throw new IdentityException(
                    "the recovery of " + directory + " was interrupted: repeat raftmq recover --confirm"
                            + " with all surviving nodes stopped; see docs/operations/lost-majority.md");
        }
    }

    /** The plans that were carried out here, oldest first. */
    public List<RecoveryPlan> finished() {
        List<RecoveryPlan> plans = new ArrayList<>();
        while (Files.exists(done(plans.size() + 1))) {
            plans.add(read(done(plans.size() + 1)));
        }
        return plans;
    }

    public boolean isFenced() {
        return Files.exists(fenced);
    }

    public String fencedMessage() {
        return "this data directory is fenced: the cluster was recovered without it. Move " + directory
                + " aside and start the node with an empty directory; keep the old one for raftmq site salvage and raftmq dump";
    }

    void fence(String byCluster) {
        write(fenced, ("replaced by cluster " + byCluster + "\n").getBytes(StandardCharsets.UTF_8));
    }

    public Optional<RecoveryPlan> pending() {
        return Stream.of(started, prepared).filter(Files::exists).findFirst().map(RecoveryFiles::read);
    }

    public boolean isPending() {
        return Files.exists(prepared) || isStarted();
    }

    public boolean isStarted() {
        return Files.exists(started);
    }

    void prepare(RecoveryPlan plan) {
        write(prepared, Gzip.pack(plan));
    }

    void start() {
        if (!isStarted()) {
            rename(prepared, started);
        }
    }

    void finish() {
        rename(started, done(finished().size() + 1));
    }

    private Path done(int number) {
        return directory.resolve("recovery." + number + ".done");
    }

    private static RecoveryPlan read(Path file) {
        try {
            return Gzip.unpack(Files.readAllBytes(file), RecoveryPlan.parser(), file.toString());
        } catch (IOException e) {
            throw new RecoveryException(file + " cannot be read: " + e);
        }
    }

    private void write(Path file, byte[] bytes) {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.write(temporary, bytes);
            fsync(temporary);
        } catch (IOException e) {
            throw new RecoveryException(temporary + " cannot be written: " + e);
        }
        rename(temporary, file);
    }

    private void rename(Path from, Path to) {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            Directories.fsync(directory);
        } catch (IOException e) {
            throw new RecoveryException(from + " cannot be renamed to " + to.getFileName() + ": " + e);
        }
    }

    private static void fsync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }
}
