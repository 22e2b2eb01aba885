package io.raftmq.meta.model;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** One subscription of a member. */
public record TopicFilter(String topic, String filter) {

    public static Set<TopicFilter> allOf(Map<String, String> filtersByTopic) {
        Set<TopicFilter> all = new LinkedHashSet<>();
        filtersByTopic.forEach((topic, filter) -> all.add(new TopicFilter(topic, filter)));
        return all;
    }
}
