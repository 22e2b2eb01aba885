package io.raftmq.meta.model;

import java.util.Map;
import java.util.stream.Collectors;

/** Finds the topics with a backlog limit, and searches again only after a topic has changed. Thread-safe. */
public final class LimitedTopics {
    private MetadataImage searched = MetadataImage.EMPTY;
    private Map<String, Topic> found = Map.of();

    /** By name. */
    @SuppressWarnings("ReferenceEquality") // images share the maps that have not changed
    public synchronized Map<String, Topic> in(MetadataImage image) {
        if (image.topics() != searched.topics()) {
            found = image.topics().values().stream()
                    .filter(topic -> topic.backlogLimit().isOn())
                    .collect(Collectors.toMap(Topic::name, topic -> topic));
        }
        searched = image;
        return found;
    }
}
