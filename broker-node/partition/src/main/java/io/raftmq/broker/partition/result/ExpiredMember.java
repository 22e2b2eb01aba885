package io.raftmq.broker.partition.result;

import java.util.List;

/**
 * A silent member of a lite group whose subscriptions have ended.
 *
 * @param liteTopics those of them that have unfinished messages, and now no subscriber
 */
public record ExpiredMember(String group, String member, List<String> liteTopics, long messages) {}
