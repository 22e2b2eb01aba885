package io.raftmq.broker.partition.model.lite;

import java.util.List;

/** The members of a group that subscribe to a lane, and the name by which they know it. */
public record LiteSubscribers(String name, List<String> members) {
    public static final LiteSubscribers NONE = new LiteSubscribers("", List.of());
}
