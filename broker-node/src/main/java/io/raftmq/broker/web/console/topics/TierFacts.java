package io.raftmq.broker.web.console.topics;

import static io.raftmq.broker.web.console.view.Cell.bytes;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.seconds;

import io.raftmq.broker.monitor.stats.TopicStats;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.meta.model.LocalRetention;

/** The tiered storage section of a topic's page. */
final class TierFacts {
    private TierFacts() {}

    static Block of(TopicStats.Tier tier, LocalRetention local) {
        Block.Facts facts = Block.Facts.titled("tier", "tier.title")
                .and("tier.local", bytes((double) tier.localBytes()))
                .and("tier.archived", bytes((double) tier.archivedBytes()));
        if (!local.isOn()) {
            return facts.and("topic.localRetention", label("tier.off"));
        }
        return facts.and("tier.unarchived", bytes((double) tier.unarchivedBytes()))
                .and("tier.lag", seconds(tier.lagSeconds()))
                .and("topic.localRetention", local.ms() < 0 ? label("unit.unlimited") : seconds(local.ms() / 1_000.0))
                .and(
                        "topic.localRetentionBytes",
                        local.bytes() < 0 ? label("unit.unlimited") : bytes((double) local.bytes()));
    }
}
