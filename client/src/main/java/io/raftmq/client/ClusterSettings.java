package io.raftmq.client;

import org.jspecify.annotations.Nullable;

/**
 * Cluster-wide settings. In a change, null leaves a setting unchanged. In a response, no component is null.
 *
 * @param featureLevel the feature level, which can only be raised, and only to a level that every node supports
 * @param autoCreateTopics whether sending to an unknown topic creates it
 * @param defaultPartitions the number of partitions of an automatically created topic
 */
public record ClusterSettings(
        @Nullable Integer featureLevel,
        @Nullable Boolean autoCreateTopics,
        @Nullable Integer defaultPartitions) {}
