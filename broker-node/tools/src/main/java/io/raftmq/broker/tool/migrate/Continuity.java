package io.raftmq.broker.tool.migrate;

import io.raftmq.client.wire.MessageRecord;

/** Checks that a source queue still continues its copies, and finds where the two part if it does not. */
final class Continuity {
    private Continuity() {}

    /** @throws RewindException unless the source has the newest copy's original at its offset, or has removed it by retention */
    static void check(Source source, Layout.Link link, Position position) {
        History history = position.history();
        Source.Pulled pulled =
                source.pull(link.topic(), link.queue(), history.last() < 0 ? position.next() : history.last(), 1);
        if (pulled.end() < position.next()) {
            throw RewindException.shorter(link.topic(), pulled.end(), position.next());
        }
        for (SourceMessage message : pulled.messages()) {
            if (message.offset() == history.last() && !matches(link, message, history.checksum())) {
                throw RewindException.replaced(link.topic(), history.last());
            }
        }
    }

    /** The position after the last message that both sides have, or at the source's start if they retain none in common. */
    static Position rewind(Source source, Layout.Link link, Position position) {
        long start = source.start(link.topic(), link.queue());
        SourceReader reader = new SourceReader(source, link.topic(), link.queue(), start);
        MessageRecord[] common = new MessageRecord[1];
        link.partition()
                .scan(link.partition().bounds().getLogStartOffset(), position.offset(), true, (offset, copy) -> {
                    long origin = SourceMessage.offsetOf(copy);
                    if (origin < start || position.history().isOrphan(offset, copy)) {
                        return true;
                    }
                    SourceMessage original = reader.peek();
                    while (original != null && original.offset() < origin) {
                        reader.remove();
                        original = reader.peek();
                    }
                    boolean same = original != null && matches(link, original, Digest.of(copy));
                    if (same) {
                        common[0] = copy;
                    }
                    return same;
                });
        long next = common[0] == null ? start : SourceMessage.offsetOf(common[0]) + 1;
        return position.at(link.queue(), next)
                .with(position.history().rewound(position.offset(), next).endingWith(common[0]));
    }

    private static boolean matches(Layout.Link link, SourceMessage message, int checksum) {
        try {
            return Digest.of(message.copy(link.queue())) == checksum;
        } catch (MigrationException unreadable) {
            return false;
        }
    }
}
