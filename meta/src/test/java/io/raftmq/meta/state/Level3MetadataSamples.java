package io.raftmq.meta.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.QueuedMove;
import io.raftmq.meta.model.SettingOverride;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.User;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Continues {@link MetadataSamples} with the records and fields of feature level 3. */
public final class Level3MetadataSamples {
    private static final List<String> ADDED = List.of(
            "feature_level_raised {level: 3}",
            "numbers_skipped {next_topic_uid: 100 next_producer_id: 9000 subscription_version: 50}",
            "node_registered {node {id: 2 directories " + MetadataSamples.DIRECTORY_2
                    + " host: 'mq2' port: 9711 epoch: 5 alive: true max_feature_level: 3 max_replicas: 40"
                    + " listeners {name: 'public' host: 'mq2.example' port: 19711} moved_raft: '10.0.1.2:9712'}}",
            "node_limit_declared {id: 1 max_replicas: 30}",
            restoring(100, "restored"),
            restoring(101, "ns|restoring"),
            "topic_restored {uid: 100}",
            "partition_reported {uid: 100 leader: 1 term: 7 version: 10 configuration_index: 33 voters "
                    + MetadataSamples.REPLICA_1 + "}",
            "group_subscribed {group {name: 'classic' mode: 1 version: 51 first_version: 51 classic: true}}",
            "group_subscribed {group {name: 'copy' version: 52 first_version: 52 copy_of: 'billing@17'}}",
            "user_changed {name: 'olga' observer: true sealed_secret: 'sealed'" + MetadataSamples.VERIFIER + "}",
            "override_changed {key: 'log.level' value: 'debug'}",
            "override_changed {node: 2 key: 'scrub.rate' value: '1MiB'}",
            "override_changed {node: 1 key: 'log.level' value: 'warn'}",
            "override_changed {node: 1 key: 'log.level'}",
            "moves_queued {added {uid: 7 partition: 1 from: 2 to: 1 max_concurrent: 4} added {uid: 100 from: 1}}",
            "moves_queued {removed {uid: 100}}");
    static final List<String> HISTORY =
            Stream.concat(MetadataSamples.HISTORY.stream(), ADDED.stream()).toList();

    private Level3MetadataSamples() {}

    private static String restoring(long uid, String name) {
        return "topic_created {topic {uid: %d name: '%s' partitions: 1 first_partitions: 1 restoring: true config %s} partitions {replicas %s}}"
                .formatted(uid, name, MetadataSamples.CONFIG, MetadataSamples.REPLICA_1);
    }

    public static Map<String, byte[]> write() throws IOException {
        return MetadataSamples.write(HISTORY);
    }

    public static void verify(Map<String, byte[]> stored) throws IOException {
        MetadataImage image = MetadataSamples.load(HISTORY, stored);
        assertThat(image.featureLevel()).isEqualTo(3);
        assertThat(image.nextProducerId()).isEqualTo(9_000);
        assertThat(image.node(1).orElseThrow().maxReplicas()).isEqualTo(30);
        assertThat(image.node(2).orElseThrow().endpoints()).asString().contains("public", "mq2.example", "10.0.1.2");
        assertThat(image.topics().values())
                .extracting(Topic::name, Topic::restoring)
                .containsExactly(tuple("orders", false), tuple("restored", false), tuple("ns|restoring", true));
        assertThat(image.partition(new GroupId(100, 0)).orElseThrow().configurationIndex())
                .isEqualTo(33);
        assertThat(image.group("classic").orElseThrow().classic()).isTrue();
        assertThat(image.group("copy").orElseThrow().copyOf()).isEqualTo("billing@17");
        assertThat(image.users().values())
                .extracting(User::observer, user -> user.sealedSecret().toStringUtf8())
                .containsExactly(tuple(false, ""), tuple(true, "sealed"));
        assertThat(image.overrides().values())
                .containsExactly(
                        new SettingOverride(0, "log.level", "debug"), new SettingOverride(2, "scrub.rate", "1MiB"));
        assertThat(image.queuedMoves().values())
                .containsExactly(new QueuedMove(new GroupId(7, 1), List.of(2), List.of(1), 4));
    }
}
