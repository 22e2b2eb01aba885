package io.raftmq.meta.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.TextFormat;
import io.raftmq.client.wire.proto.QuotaKind;
import io.raftmq.meta.model.Assignment;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Quota;
import io.raftmq.meta.model.RetryPolicy;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.User;
import io.raftmq.meta.proto.MetaEntry;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.EntryCodec;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.GroupId;
import io.raftmq.store.StateBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Samples for the release fixtures: a metadata log, one record an entry, and the state that replaying it leaves. */
public final class MetadataSamples {
    static final String REPLICA_1 = "{node: 1 peer {host: '10.0.0.1' port: 9712}}";
    static final String REPLICA_2 = "{node: 2 peer {host: '10.0.0.2' port: 9712 incarnation: 1}}";
    private static final String DIRECTORY_1 = "{id_high: 1 id_low: 11 peer {host: '10.0.0.1' port: 9712}}";
    static final String DIRECTORY_2 = "{id_high: 2 id_low: 22 peer {host: '10.0.0.2' port: 9712 incarnation: 1}}";
    static final String CONFIG =
            "{replication_factor: 1 retention_ms: 1000 retention_bytes: -1 max_message_bytes: 4096}";
    private static final String KEY = "'0123456789abcdef0123456789abcdef'";
    static final String VERIFIER = " salt: 'salt' iterations: 4096 stored_key: " + KEY + " server_key: " + KEY;

    /** In Protobuf's text format. */
    static final List<String> HISTORY = List.of(
            "cluster_formed {cluster_id: 'cluster-1' nodes {id: 1 directory " + DIRECTORY_1 + "}"
                    + " nodes {id: 3 directory {id_high: 3 peer {host: '10.0.0.3' port: 9712}}}}",
            "feature_level_raised {level: 2}",
            "settings_changed {auto_create_topics: true default_partitions: 5 default_replication: 2}",
            "meta_group_changed {voters {host: '10.0.0.1' port: 9712} learners {host: '10.0.0.2' port: 9712 incarnation: 1}}",
            "node_registered {node {id: 2 directories " + DIRECTORY_2 + " host: 'mq2' port: 9711 http: 'mq2:9713'"
                    + " rack: 'west' epoch: 4 alive: true max_feature_level: 2}}",
            "node_liveness_changed {id: 1 alive: true}",
            "node_draining_changed {id: 2 draining: true}",
            "node_removed {id: 3}",
            "topic_created {topic {uid: 7 name: 'orders' partitions: 1 first_partitions: 1 creation: 'token' config "
                    + CONFIG + "} partitions {replicas " + REPLICA_1 + "}}",
            "topic_configured {uid: 7 config {replication_factor: 2 retention_ms: -1 retention_bytes: 5000 flush: 1"
                    + " max_message_bytes: 8192 dedupe_window_ms: 60000}}",
            "partitions_added {uid: 7 partitions {replicas " + REPLICA_2 + "}}",
            "topic_created {topic {uid: 8 name: 'gone' partitions: 1 config " + CONFIG + "} partitions {replicas "
                    + REPLICA_1 + "}}",
            "topic_deleted {uid: 8}",
            "partition_targeted {uid: 7 replicas " + REPLICA_2 + "}",
            "partition_reported {uid: 7 leader: 1 term: 6 version: 9 voters " + REPLICA_1 + " learners " + REPLICA_2
                    + "}",
            "group_subscribed {group {name: 'billing' mode: 1 version: 3 first_version: 2 revision: 8"
                    + " subscriptions {topic: 'orders' filter: 'paid' seen_uid: 7 seen_partitions: 2}}}",
            "group_assigned {group: 'billing' version: 4 changes {uid: 7 partition: 1 member: 'm1' epoch: 5 leaving: true}}",
            "group_configured {name: 'billing' settings {ladder_ms: [10, 20] max_attempts: 3 when_exhausted: 1"
                    + " consume_timeout_ms: 9000 dead_letter_retention_ms: -1 expired_to: 1}}",
            "group_configured {name: 'mail' settings {initial_ms: 10 multiplier: 1.5 max_ms: 500 max_attempts: 4}}",
            "group_subscribed {group {name: 'gone' version: 12 first_version: 12}}",
            "group_deleted {name: 'gone'}",
            "producer_ids_taken {next: 2000}",
            "quota_changed {kind: 1 name: 'billing' send_messages: 1 send_bytes: 2 receive_messages: 3 receive_bytes: 4}",
            "quota_changed {kind: 2 name: 'gone' send_messages: 1}",
            "quota_deleted {kind: 2 name: 'gone'}",
            "user_changed {name: 'alice' administrator: true send: 'orders' receive: 'o*' groups: 'billing'" + VERIFIER
                    + "}",
            "user_changed {name: 'gone'" + VERIFIER + "}",
            "user_deleted {name: 'gone'}");

    private MetadataSamples() {}

    public static Map<String, byte[]> write() throws IOException {
        return write(HISTORY);
    }

    static Map<String, byte[]> write(List<String> history) throws IOException {
        World world = replayed(history);
        Map<String, byte[]> samples = new TreeMap<>();
        for (int i = 0; i < world.log.size(); i++) {
            samples.put(entryName(i), world.log.get(i).array());
        }
        world.state.scan(new byte[0], new byte[] {-1}, (key, value) -> {
            samples.put("state." + HexFormat.of().formatHex(key), value);
            return true;
        });
        return samples;
    }

    public static void verify(Map<String, byte[]> stored) throws IOException {
        verifyContent(load(HISTORY, stored));
    }

    /** Checks the stored entries and state against the history, and returns the stored image. */
    static MetadataImage load(List<String> history, Map<String, byte[]> stored) throws IOException {
        for (int i = 0; i < history.size(); i++) {
            MetaEntry entry =
                    EntryCodec.decode(ByteBuffer.wrap(stored.get(entryName(i))), i + 1, FeatureLevel.SUPPORTED);
            assertThat(entry.getBaseIndex()).isEqualTo(i);
            assertThat(entry.getRecordsList()).containsExactly(TextFormat.parse(history.get(i), MetaRecord.class));
        }
        MemoryState state = new MemoryState();
        try (StateBatch batch = state.newBatch()) {
            stored.forEach((name, value) -> {
                if (name.startsWith("state.")) {
                    batch.put(HexFormat.of().parseHex(name.substring("state.".length())), value);
                }
            });
            batch.commit(history.size(), 1);
        }
        MetadataImage image = ImageStore.load(state, FeatureLevel.SUPPORTED);
        assertThat(image).isEqualTo(replayed(history).image);
        return image;
    }

    private static void verifyContent(MetadataImage image) {
        assertThat(image.clusterId()).isEqualTo("cluster-1");
        assertThat(image.featureLevel()).isEqualTo(2);
        assertThat(image.nextTopicUid()).isEqualTo(9);
        assertThat(image.nextProducerId()).isEqualTo(2_000);
        assertThat(image.nodes().values())
                .extracting(Node::id, Node::rack, Node::draining, Node::incarnation)
                .containsExactly(tuple(1, "", false, 0), tuple(2, "west", true, 1));
        assertThat(image.topics().values())
                .extracting(Topic::name, Topic::partitions)
                .containsExactly(tuple("orders", 2));
        assertThat(image.partition(new GroupId(7, 0)).orElseThrow())
                .extracting(Partition::leader, Partition::term, Partition::reportVersion, Partition::moving)
                .containsExactly(1, 6L, 9L, true);
        ConsumerGroup billing = image.group("billing").orElseThrow();
        assertThat(billing.subscriptions()).isEqualTo(Map.of("orders", "paid"));
        assertThat(image.assignment(billing).owners().values()).containsExactly(new Assignment.Owner("m1", 5, true));
        assertThat(image.settingsOf("billing").retry()).isEqualTo(new RetryPolicy.Ladder(List.of(10L, 20L)));
        assertThat(image.settingsOf("mail").retry()).isEqualTo(new RetryPolicy.Exponential(10, 1.5, 500));
        assertThat(image.quotas().values()).containsExactly(new Quota(QuotaKind.QUOTA_GROUP, "billing", 1, 2, 3, 4));
        assertThat(image.users().values())
                .extracting(User::name, User::administrator)
                .containsExactly(tuple("alice", true));
    }

    private static World replayed(List<String> history) throws IOException {
        World world = new World(FeatureLevel.SUPPORTED);
        for (String record : history) {
            world.commit(List.of(TextFormat.parse(record, MetaRecord.class)));
        }
        return world;
    }

    private static String entryName(int position) {
        return "entry.%02d".formatted(position + 1);
    }
}
