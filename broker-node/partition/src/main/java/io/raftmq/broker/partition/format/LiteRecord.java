package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.lite.LaneRun;
import java.util.List;

/** Changes of lite topics, from feature level 5. Offsets are absolute. */
public sealed interface LiteRecord extends PartitionRecord {
    /** New messages are indexed by lane from now on. {@code older} are those that directly precede the indexed ones. */
    record StartLite(List<LaneRun> older) implements LiteRecord {}

    /** A started shared group gets a cursor for each lane. */
    record OpenLite(int group) implements LiteRecord {}

    record SubscribeLite(int group, String member, String name, Change change) implements LiteRecord {}

    /** The runs become outstanding, and their lanes' cursors pass them. Nothing is leased. */
    record AdvanceLite(int group, List<LaneRun> runs) implements LiteRecord {}

    /** The lane continues at that offset. */
    record MoveLite(int group, long lane, long offset) implements LiteRecord {}

    /** The order is part of the format. */
    enum Change {
        ADD,
        /** Also evicts the other subscribers. */
        TAKE_OVER,
        REMOVE
    }
}
