package io.raftmq.rocketmq.delivery;

import java.util.Map;
import java.util.function.Predicate;

/**
 * One consumer of a group, in terms that every client library has.
 *
 * @param subscriptions for each topic, a tag expression, or {@code sql:} and a condition
 * @param id the client id, where the library lets an application choose it
 * @param listener takes a body, and returns whether it was processed
 */
public record Member(Site.Group group, Map<String, String> subscriptions, String id, Predicate<String> listener) {}
