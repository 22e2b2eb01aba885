package io.raftmq.broker.web.rest;

import io.raftmq.client.DiskFullPolicy;
import io.raftmq.client.FailureCode;
import io.raftmq.client.FlushMode;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.cli.CliModels;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.wire.text.Sizes;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Topics and their partitions. */
final class TopicRoutes {

    private static final String TOPIC = "/topics/{topic}";
    private static final String PARTITION = TOPIC + "/partitions/{partition}";
    private static final String MOVE = "topic partition:int to:[int]";
    private static final List<Field> SETTINGS = List.of(
            Field.of("retention:duration", "How long messages are kept, or `none` for no limit"),
            Field.of("retentionBytes:size", "The size retained per partition, or `none` for no limit"),
            Field.of("flush", "`SYNC` or `ASYNC`"),
            Field.of("maxMessageBytes:size", "The maximum message size"),
            Field.of("dedupeWindow:duration", "How long dedupe keys are retained"),
            Field.of(
                    "diskFullPolicy",
                    "`DELETE` unconsumed messages or `REFUSE` sends when disks fill up; `DEFAULT` follows the cluster"));

    private TopicRoutes() {}

    static void addTo(Operations api) {
        api.change(
                        "createTopic",
                        "POST",
                        "/topics",
                        "Creates a topic; its partitions elect their leaders shortly afterwards")
                .with("!name", "The topic's name")
                .with("partitions:int", "1 to 10,000; default 4")
                .with("replicationFactor:int", "Default 3, or the number of nodes if fewer")
                .with(SETTINGS)
                .with("ifNotExists:bool", "Return 200 if the topic exists, even with other settings")
                .status(201, 200)
                .returns("Topic", TopicRoutes::create);
        api.observe("describeTopic", TOPIC, "Shows a topic's settings, partitions, offsets and groups")
                .returns("TopicDetails", TopicRoutes::describe);
        api.change("alterTopic", "PATCH", TOPIC, "Changes the given settings, or adds partitions")
                .with("partitions:int", "The new partition count; it can only increase")
                .with("replicationFactor:int", "The partitions follow in the background; lowering it erases replicas")
                .with(SETTINGS)
                .returns("Topic", TopicRoutes::alter);
        api.change("deleteTopic", "DELETE", TOPIC, "Deletes a topic with all its messages")
                .returns("deleted", in -> {
                    in.admin().deleteTopic(in.topic());
                    return Json.map("deleted", in.topic());
                });
        addPartitions(api);
    }

    private static void addPartitions(Operations api) {
        api.change("movePartition", "POST", PARTITION + "/move", "Starts moving a partition's replicas")
                .with("!to:[int]", "The node ids of the complete new replica set")
                .status(202)
                .returns(MOVE, in -> {
                    List<Integer> nodes =
                            in.all("to").stream().map(TopicRoutes::nodeId).toList();
                    in.admin().movePartition(in.partition(), nodes);
                    return partition(in, "to", nodes);
                });
        api.change("cancelMove", "DELETE", PARTITION + "/move", "Cancels a move in progress")
                .returns(MOVE, in -> {
                    in.admin().cancelMove(in.partition());
                    return partition(in, "to", List.of());
                });
        api.change("transferLeader", "POST", PARTITION + "/leader", "Transfers a partition's leadership")
                .with("!to:int", "The id of a node that holds a replica")
                .status(202)
                .returns("topic partition:int leader:int", in -> {
                    int node = nodeId(in.required("to"));
                    in.admin().transferLeader(in.partition(), node);
                    return partition(in, "leader", node);
                });
    }

    static TopicDescription existing(Input in, String name) {
        return in.admin()
                .describeTopic(name)
                .orElseThrow(() -> Output.unknown(FailureCode.UNKNOWN_TOPIC, "topic " + name));
    }

    /** The numbers of the partitions from {@code first} on, or just the one that the parameter "partition" names. */
    static int[] partitions(Input in, int first) {
        int count = existing(in, in.topic()).partitions().size();
        int only = in.integer("partition", 0, count - 1, -1);
        return IntStream.range(first, count)
                .filter(partition -> only < 0 || partition == only)
                .toArray();
    }

    private static Object create(Input in) {
        String name = in.required("name");
        TopicSettings settings = settings(in, in.integer("replicationFactor", 1, Integer.MAX_VALUE));
        try {
            return CliModels.topic(in.admin().createTopic(name, in.integer("partitions", 1, 10_000, 4), settings));
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.TOPIC_EXISTS || !in.flag("ifNotExists")) {
                throw e;
            }
            return Output.json(CliModels.topic(existing(in, name)));
        }
    }

    private static Object alter(Input in) {
        int partitions = in.integer("partitions", 1, 10_000, 0);
        TopicSettings settings = settings(in, null);
        Integer replicas = in.integer("replicationFactor", 1, Integer.MAX_VALUE);
        TopicDescription altered = in.admin().alterTopic(in.topic(), partitions, settings);
        if (replicas == null) {
            return CliModels.topic(altered);
        }
        // Last, because it may erase replicas: that must not happen if another part of the request is refused.
        in.admin().setReplicationFactor(in.topic(), replicas);
        return CliModels.topic(existing(in, in.topic()));
    }

    private static Object describe(Input in) {
        TopicDescription topic = existing(in, in.topic());
        PartitionUsage.Report usage = in.admin().usage(List.of(topic.name()));
        return Output.plus(
                CliModels.topic(topic, usage.partitions()),
                "missingPartitions",
                usage.unavailable().stream().map(TopicPartition::partition).toList());
    }

    private static TopicSettings settings(Input in, @Nullable Integer replicas) {
        return new TopicSettings(
                replicas,
                in.duration("retention"),
                in.optional("retentionBytes", CliModels::parseRetentionBytes).orElse(null),
                in.choice("flush", FlushMode.class),
                in.optional("maxMessageBytes", text -> Math.toIntExact(Sizes.parse(text)))
                        .orElse(null),
                in.duration("dedupeWindow"),
                in.choice("diskFullPolicy", DiskFullPolicy.class));
    }

    private static int nodeId(String text) {
        if (!text.matches("\\d{1,9}")) {
            throw Input.invalid("to", "must hold node ids");
        }
        return Integer.parseInt(text);
    }

    private static Object partition(Input in, String key, Object value) {
        return Json.map("topic", in.topic(), "partition", in.partition().partition(), key, value);
    }
}
