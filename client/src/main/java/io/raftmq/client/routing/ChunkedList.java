package io.raftmq.client.routing;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/** An immutable list in which replacing an element copies only a small part. A failover replaces thousands, one at a time. */
final class ChunkedList<T> extends AbstractList<T> implements RandomAccess {
    private static final int CHUNK = 128;

    private final List<List<T>> chunks;
    private final int size;

    private ChunkedList(List<List<T>> chunks, int size) {
        this.chunks = chunks;
        this.size = size;
    }

    static <T> ChunkedList<T> copyOf(List<T> elements) {
        if (elements instanceof ChunkedList<T> same) {
            return same;
        }
        List<List<T>> chunks = new ArrayList<>();
        for (int from = 0; from < elements.size(); from += CHUNK) {
            chunks.add(List.copyOf(elements.subList(from, Math.min(elements.size(), from + CHUNK))));
        }
        return new ChunkedList<>(chunks, elements.size());
    }

    ChunkedList<T> with(int index, T element) {
        List<T> chunk = new ArrayList<>(chunks.get(index / CHUNK));
        chunk.set(index % CHUNK, element);
        List<List<T>> changed = new ArrayList<>(chunks);
        changed.set(index / CHUNK, chunk);
        return new ChunkedList<>(changed, size);
    }

    @Override
    public T get(int index) {
        return chunks.get(index / CHUNK).get(index % CHUNK);
    }

    @Override
    public int size() {
        return size;
    }
}
