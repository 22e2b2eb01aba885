package io.raftmq.broker.tool.migrate;

/**
 * A group's offset in a source queue, translated to its partition.
 *
 * @param repeats messages that the group has consumed and will receive again
 */
record Move(Layout.Link link, long sourceOffset, long offset, long repeats) {
    /**
     * Finds the first message that the group has not consumed: a copy from {@code wanted} on, or a message sent directly.
     *
     * @param needed the first source offset that the group could still receive at the source
     */
    static Move translate(Layout.Link link, long wanted, long needed) {
        Position position = link.position();
        long logStart = link.partition().bounds().getLogStartOffset();
        if (logStart > 0 && needed < position.next() && RocketMqMigration.firstCopy(link, logStart) > needed) {
            throw new MigrationException("retention has removed copies that it has not consumed from "
                    + link.partition() + "; let it consume more at the source first");
        }
        long low = logStart;
        long high = Math.max(logStart, position.firstDirect() < 0 ? position.offset() : position.firstDirect());
        // Nothing tells whether the group saw the messages that the source lost, so it starts no later than at their
        // copies.
        long safe = wanted;
        for (History.Rewind rewind : position.history().rewinds()) {
            if (rewind.at() > logStart) {
                high = Math.min(high, rewind.at());
                safe = Math.min(safe, rewind.to());
            }
        }
        long consumedTo = -1;
        while (low < high) {
            long middle = (low + high) >>> 1;
            TargetPartition.Batch batch = link.partition().fetch(middle, 1).get(0);
            long origin = SourceMessage.offsetOf(batch.messages().get((int) (middle - batch.offset())));
            if (origin < safe) {
                low = middle + 1;
                consumedTo = origin + 1;
            } else {
                high = middle;
            }
        }
        boolean beforeDirect = position.firstDirect() >= 0 && low >= position.firstDirect();
        long repeats =
                beforeDirect ? wanted - (consumedTo >= 0 ? consumedTo : RocketMqMigration.firstCopy(link, low)) : 0;
        return new Move(link, wanted, low, Math.max(wanted - safe, repeats));
    }
}
