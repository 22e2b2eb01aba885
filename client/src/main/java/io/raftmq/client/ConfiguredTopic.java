package io.raftmq.client;

import java.util.Map;

/**
 * A topic with all its settings, including those that {@link TopicSettings} lacks.
 *
 * @param settings as {@link Admin#topicSettings} returns them
 */
public record ConfiguredTopic(TopicDescription topic, Map<String, String> settings) {}
