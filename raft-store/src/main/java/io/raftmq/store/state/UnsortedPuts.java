package io.raftmq.store.state;

import io.raftmq.store.state.GatheredPuts.Put;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * {@link GatheredPuts}, and later changes that are sorted into them only when the state is read or room runs out. With many groups,
 * a search for each put would miss the CPU's cache at every step. Thread-safe; its contents never change.
 */
final class UnsortedPuts {
    /** The heap that each group may use. */
    private static final int MOST_BYTES = 8 << 10;

    private sealed interface Contents {
        int bytes();
    }

    private record Sorted(GatheredPuts puts) implements Contents {
        @Override
        public int bytes() {
            return puts.bytes();
        }
    }

    /** @param bytes of all puts so far, perhaps including those that later ones replace */
    private record Changed(UnsortedPuts previous, Put put, int bytes) implements Contents {}

    /** Needs no lock: both forms are immutable and mean the same. */
    private Contents contents;

    UnsortedPuts(GatheredPuts base) {
        this(new Sorted(base));
    }

    private UnsortedPuts(Contents contents) {
        this.contents = contents;
    }

    boolean hasRoomFor(byte[] key, byte @Nullable [] value) {
        int room = MOST_BYTES - GatheredPuts.sizeOf(key, value);
        return contents.bytes() <= room || sorted().bytes() <= room;
    }

    /** @param value null deletes the key */
    UnsortedPuts with(byte[] key, byte @Nullable [] value) {
        Put put = new Put(key.clone(), value == null ? null : value.clone());
        return new UnsortedPuts(new Changed(this, put, contents.bytes() + put.bytes()));
    }

    /** Starts from the latest version that is sorted, which a read during an open batch may have done. */
    GatheredPuts sorted() {
        Contents version = contents;
        if (version instanceof Sorted sorted) {
            return sorted.puts;
        }
        Deque<Put> oldestFirst = new ArrayDeque<>();
        while (version instanceof Changed changed) {
            oldestFirst.addFirst(changed.put);
            version = changed.previous.contents;
        }
        GatheredPuts puts = ((Sorted) version).puts.with(oldestFirst);
        contents = new Sorted(puts);
        return puts;
    }
}
