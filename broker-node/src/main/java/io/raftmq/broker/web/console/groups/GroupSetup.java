package io.raftmq.broker.web.console.groups;

import static io.raftmq.broker.web.console.view.Cell.code;
import static io.raftmq.broker.web.console.view.Cell.constant;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.seconds;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.monitor.stats.GroupStats;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.client.GroupCanaries;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.settings.SettingSyntax;
import io.raftmq.client.wire.proto.GroupMode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Shows how a group is set up: its mode, settings, members and canaries. */
final class GroupSetup {
    private GroupSetup() {}

    /** A group without subscriptions may yet get any mode. */
    static boolean isRetriedByBroker(GroupDescription group) {
        return !group.classic()
                && (group.mode() == GroupDescription.Mode.SHARED
                        || group.subscriptions().isEmpty());
    }

    static Table canaries(GroupCanaries of) {
        Table table = new Table(
                "canaries", "group.canaries", "group.noCanaries", "col.topic", "group.filter", "group.members");
        of.canaries()
                .forEach(canary -> table.row(
                        text(canary.topic()),
                        code(canary.filter()),
                        canary.members().isEmpty()
                                ? label("group.canaryLeft")
                                : text(String.join(", ", canary.members()))));
        return table;
    }

    static Table members(GroupDescription group) {
        Table table = new Table("members", "group.members", "group.noMembers", "col.id");
        group.members().forEach(member -> table.row(text(member)));
        return table;
    }

    static Block settings(GroupStats group, GroupDescription described, String canaryProperty) {
        GroupSettings settings = described.settings();
        Block.Facts facts = Block.Facts.titled("settings", "col.settings").and("col.mode", mode(group));
        if (!canaryProperty.isEmpty()) {
            facts.and("group.canaryProperty", code(canaryProperty));
        }
        if (settings.defaults() != null) {
            facts.and("group.defaults", text(settings.defaults()));
        }
        if (!isRetriedByBroker(described)) {
            facts.and("group.retries", label("group.retriedByClients"));
            return described.mode() == GroupDescription.Mode.BROADCAST
                    ? facts
                    : facts.and("group.deadLetterRetention", duration(settings.deadLetterRetention()));
        }
        return facts.and("group.retry", code(SettingSyntax.shortText(settings.retry())))
                .and("group.maxAttempts", text(settings.maxAttempts()))
                .and(
                        "group.whenExhausted",
                        label(
                                settings.whenExhausted() == GroupSettings.WhenExhausted.BLOCK
                                        ? "group.retryForever"
                                        : "nav.deadLetters"))
                .and("group.consumeTimeout", duration(settings.consumeTimeout()))
                .and("group.deadLetterRetention", duration(settings.deadLetterRetention()))
                .and(
                        "group.expiredTo",
                        label(
                                settings.expiredTo() == GroupSettings.ExpiredTo.DEAD_LETTER
                                        ? "nav.deadLetters"
                                        : "group.dropped"));
    }

    private static Cell duration(@Nullable Duration value) {
        return value == null ? Cell.NONE : seconds(value.toMillis() / 1_000.0);
    }

    static Cell mode(GroupStats group) {
        return group.registration()
                .map(found -> found.classic()
                        ? label(
                                found.mode() == GroupMode.BROADCAST
                                        ? "group.classicBroadcast"
                                        : "group.classicClustering")
                        : constant(found.mode()))
                .orElse(label("group.pull"))
                .asBadge(Tone.PLAIN);
    }
}
