package io.raftmq.broker.tool.migrate;

import io.raftmq.client.wire.MessageRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Compares the queues of a {@link LiteParent} with their copies. It reads each side once. */
final class LiteComparison {
    /** One partition's part of one queue. */
    private static final class Share {
        final Digest originals = new Digest();
        final Digest copies = new Digest();
        /** The source offset below which retention may have removed the copies. */
        long from;
    }

    private final Source source;
    private final LiteParent parent;
    private final Map<SourceQueue, Long> starts = new HashMap<>();
    private final Map<SourceQueue, Map<Integer, Share>> shares = new HashMap<>();

    private LiteComparison(Source source, LiteParent parent) {
        this.source = source;
        this.parent = parent;
    }

    /** @param onDeleted gets each original whose copy has been removed here */
    static List<Comparison> of(Source source, LiteParent parent, Consumer<MessageRecord> onDeleted) {
        LiteComparison comparison = new LiteComparison(source, parent);
        parent.partitions().forEach(comparison::readCopies);
        return parent.queues().stream()
                .map(queue -> comparison.readOriginals(queue, onDeleted))
                .toList();
    }

    private void readCopies(LitePartition partition) {
        int number = partition.partition().partition();
        if (partition.partition().bounds().getLogStartOffset() > 0) {
            parent.queues()
                    .forEach(queue ->
                            share(queue, number).from = partition.position().next(queue));
        }
        partition.scan((offset, message, isCopy) -> {
            if (isCopy) {
                SourceQueue queue = SourceMessage.queueOf(message);
                long origin = SourceMessage.offsetOf(message);
                Share share = share(queue, number);
                share.from = Math.min(share.from, origin);
                if (origin >= start(queue)) {
                    share.copies.add(message);
                }
            }
        });
    }

    private Comparison readOriginals(SourceQueue queue, Consumer<MessageRecord> onDeleted) {
        long to = parent.furthest(queue).next();
        long deleted = 0;
        int unreadable = 0;
        SourceReader reader = new SourceReader(source, parent.topic(), queue, start(queue));
        for (SourceMessage message = reader.peek(); message != null && message.offset() < to; message = reader.peek()) {
            reader.remove();
            MessageRecord original;
            try {
                original = LiteParent.copy(message, queue);
            } catch (MigrationException e) {
                unreadable++;
                continue;
            }
            int number = parent.partitionOf(original);
            if (message.offset() < share(queue, number).from) {
                deleted++;
                onDeleted.accept(original);
            } else if (message.offset()
                    < parent.partitions().get(number).position().next(queue)) {
                share(queue, number).originals.add(original);
            }
        }
        Digest originals = new Digest();
        Digest copies = new Digest();
        for (int number = 0; number < parent.partitions().size(); number++) {
            originals.addAll(share(queue, number).originals);
            copies.addAll(share(queue, number).copies);
        }
        return new Comparison(
                parent.topic(), queue, -1, start(queue), parent.next(queue), originals, copies, unreadable, deleted);
    }

    private long start(SourceQueue queue) {
        return starts.computeIfAbsent(queue, absent -> source.start(parent.topic(), queue));
    }

    private Share share(SourceQueue queue, int partition) {
        return shares.computeIfAbsent(queue, absent -> new HashMap<>())
                .computeIfAbsent(partition, absent -> new Share());
    }
}
