package io.raftmq.store.state;

import io.raftmq.store.GroupId;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The state of a stopped node, opened read-only. Reads of corrupt files throw {@link StateException}. */
public final class OfflineState implements AutoCloseable {
    private static final int OPEN_FILES = 128;

    private final RocksDB rocks;
    private final Options options;

    private OfflineState(RocksDB rocks, Options options) {
        this.rocks = rocks;
        this.options = options;
    }

    /**
     * Null if RocksDB cannot open the directory at all.
     *
     * @param gaps is told why the state, or a part of it, cannot be read
     */
    public static @Nullable OfflineState open(Path directory, Consumer<String> gaps) {
        NativeLibrary.load();
        Options options = new Options().setMaxOpenFiles(OPEN_FILES);
        try {
            ManifestCheck.check(directory);
            RocksDB rocks;
            try {
                rocks = RocksDB.openReadOnly(options, directory.toString());
            } catch (RocksDBException strict) {
                // Without these checks a bad table file fails only the reads that need it.
                rocks = RocksDB.openReadOnly(options.setParanoidChecks(false), directory.toString());
                gaps.accept("the state in " + directory + " is corrupt: " + strict.getMessage());
            }
            return new OfflineState(rocks, options);
        } catch (IOException | RocksDBException | StateException e) {
            options.close();
            gaps.accept("the state in " + directory + " cannot be opened: " + e.getMessage());
            return null;
        }
    }

    /** Whether a newer version wrote it. */
    public boolean hasUnknownFormat() {
        byte[] format = reader(new byte[0]).get(StateKeys.FORMAT);
        return format != null && (format.length != 1 || format[0] != StateStore.FORMAT_VERSION);
    }

    public Set<GroupId> groups() {
        return groupsIn(StateKeys.GENERATION);
    }

    /** Groups whose erasure has begun. */
    public Set<GroupId> erasing() {
        return groupsIn(StateKeys.ERASING);
    }

    /** The last entry whose effects the group's state holds; 0 if it was never flushed. */
    public long appliedIndex(GroupId group) {
        return Applied.decoded(reader(new byte[0]).get(StateKeys.applied(group, generation(group))))
                .index();
    }

    public StateReader of(GroupId group) {
        return reader(StateKeys.prefix(group, generation(group)));
    }

    public void copy(GroupId group, StateWriter into) {
        reader(StateKeys.prefix(group, generation(group))).scanAll((key, value) -> {
            into.put(key, value);
            return true;
        });
    }

    private int generation(GroupId group) {
        byte[] value = reader(new byte[0]).get(StateKeys.ofGroup(StateKeys.GENERATION, group));
        return value == null
                ? StateStore.FIRST_GENERATION
                : ByteBuffer.wrap(value).getInt();
    }

    private Set<GroupId> groupsIn(byte space) {
        Set<GroupId> found = new HashSet<>();
        byte[] prefix = {space};
        reader(prefix).scanAll((key, value) -> {
            found.add(StateKeys.groupOf(StateKeys.join(prefix, key)));
            return true;
        });
        return found;
    }

    private PrefixReader reader(byte[] prefix) {
        return new PrefixReader(rocks, prefix, e -> new StateException(String.valueOf(e.getMessage()), e));
    }

    @Override
    public void close() {
        rocks.close();
        options.close();
    }
}
