package io.raftmq.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.meta.model.BacklogLimit;
import io.raftmq.meta.model.GroupAttributes;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Release;
import io.raftmq.meta.model.TierClaim;
import io.raftmq.meta.model.TierStamp;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Continues {@link Level4MetadataSamples} with the records and fields of feature level 5. */
public final class Level5MetadataSamples {
    private static final List<String> ADDED = List.of(
            "feature_level_raised {level: 5}",
            "settings_changed {default_partitions: 2 default_replication: 1 dead_letter_retention_ms: 900000000}",
            "tier_claimed {cluster_id: 'cluster-2' issued {writer: -7 counter: 3} issued {writer: 8 counter: 4}"
                    + " confirmed: 3 inherited {writer: 6 counter: 2}}",
            topic(105, "sessions", "message_type: 'LITE' backlog_limit: 500 backlog_groups: ['chat', 'mixed']"),
            "group_configured {name: 'chat' settings {ladder_ms: 10 max_attempts: 3 lite {topic: 'sessions' exclusive: true"
                    + " reset_on_takeover: true reset_on_unsubscribe: true quota: 9}}}",
            "group_configured {name: 'audit' settings {ladder_ms: 10 max_attempts: 3"
                    + " lite {topic: 'sessions' wildcard: true quota: 2000}}}",
            "group_configured {name: 'gray' settings {ladder_ms: 10 max_attempts: 3 dead_letter_retention_ms: 259200000"
                    + " chose_three_days: true defaults_level: 3 canary_property: 'env'}}",
            topic(106, "%DEAD%mixed", ""),
            "group_deleted {name: 'mixed'}");

    private static final List<String> HISTORY = Stream.concat(Level4MetadataSamples.HISTORY.stream(), ADDED.stream())
            .toList();

    private Level5MetadataSamples() {}

    private static String topic(long uid, String name, String config) {
        return ("topic_created {topic {uid: %d name: '%s' partitions: 1 first_partitions: 1 config {replication_factor: 1"
                        + " retention_ms: -1 retention_bytes: -1 max_message_bytes: 4096 %s}} partitions {replicas %s}}")
                .formatted(uid, name, config, MetadataSamples.REPLICA_1);
    }

    public static Map<String, byte[]> write() throws IOException {
        return MetadataSamples.write(HISTORY);
    }

    public static void verify(Map<String, byte[]> stored) throws IOException {
        MetadataImage image = MetadataSamples.load(HISTORY, stored);
        assertThat(image.featureLevel()).isEqualTo(5);
        assertThat(image.settings().deadLetterRetentionMs()).isEqualTo(900_000_000);
        assertThat(image.cluster().tierClaim())
                .isEqualTo(new TierClaim(
                        "cluster-2", List.of(new TierStamp(-7, 3), new TierStamp(8, 4)), 3, new TierStamp(6, 2)));

        var sessions = image.topic("sessions").orElseThrow().config().attributes();
        assertThat(sessions.messageType()).isEqualTo("LITE");
        assertThat(sessions.backlogLimit()).isEqualTo(new BacklogLimit(500, List.of("chat", "mixed")));
        assertThat(image.topic("%DEAD%mixed").orElseThrow().formerOrigins())
                .containsExactlyInAnyOrder("history", "orders");

        assertThat(image.settingsOf("chat").attributes().lite())
                .isEqualTo(new LiteBinding("sessions", false, true, true, true, 9));
        assertThat(image.settingsOf("audit").attributes().lite())
                .isEqualTo(new LiteBinding("sessions", true, false, false, false, 2_000));
        assertThat(image.settingsOf("gray").attributes())
                .extracting(GroupAttributes::defaults, GroupAttributes::canaryProperty)
                .containsExactly(Release.V0_2_0, "env");
        assertThat(image.settingsOf("gray").deadLetterRetentionMs()).isEqualTo(259_200_000);
    }
}
