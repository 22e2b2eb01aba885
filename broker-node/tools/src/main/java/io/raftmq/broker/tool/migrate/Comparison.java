package io.raftmq.broker.tool.migrate;

import java.util.HashSet;
import java.util.Set;

/**
 * A queue and its copies, in the range that both clusters retain.
 *
 * @param partition -1 if the copies are spread over all
 * @param next the source offset to copy next
 * @param skipped originals that cannot be copied, and that the mirror passed because of {@code --accept-loss}
 * @param deleted originals whose copies have been removed
 */
record Comparison(
        String topic,
        SourceQueue queue,
        int partition,
        long from,
        long next,
        Digest originals,
        Digest copies,
        int skipped,
        long deleted) {
    static Comparison of(Source source, Layout.Link link) {
        Position position = link.position();
        long logStart = link.partition().bounds().getLogStartOffset();
        long from = Math.max(
                source.start(link.topic(), link.queue()),
                logStart > 0 ? RocketMqMigration.firstCopy(link, logStart) : 0);
        Digest originals = new Digest();
        Set<Long> unreadable = new HashSet<>();
        SourceReader reader = new SourceReader(source, link.topic(), link.queue(), from);
        while (reader.offset() < position.next()) {
            SourceMessage message = reader.peek();
            if (message == null || message.offset() >= position.next()) {
                break;
            }
            try {
                originals.add(message.copy(link.queue()));
            } catch (MigrationException e) {
                unreadable.add(message.offset());
            }
            reader.remove();
        }
        Digest copies = new Digest();
        link.partition().scan(logStart, position.offset(), true, (offset, copy) -> {
            long origin = SourceMessage.offsetOf(copy);
            // An original may have become corrupt after it was copied.
            if (origin >= from && !position.history().isOrphan(offset, copy) && !unreadable.remove(origin)) {
                copies.add(copy);
            }
            return true;
        });
        return new Comparison(
                link.topic(),
                link.queue(),
                link.partition().partition(),
                from,
                position.next(),
                originals,
                copies,
                unreadable.size(),
                from - source.start(link.topic(), link.queue()));
    }

    boolean isEqual() {
        return originals.count() == copies.count() && originals.checksum().equals(copies.checksum());
    }
}
