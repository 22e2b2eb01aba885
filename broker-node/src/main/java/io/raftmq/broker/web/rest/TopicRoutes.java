package io.raftmq.broker.web.rest;

import static io.raftmq.client.ops.json.JsonType.INT;

import io.raftmq.broker.web.http.WebResponse;
import io.raftmq.client.ConfiguredTopic;
import io.raftmq.client.Deletion;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.ops.Losses;
import io.raftmq.client.ops.TopicOps;
import io.raftmq.client.ops.UsageTotals;
import io.raftmq.client.ops.json.LossJson;
import io.raftmq.client.ops.json.ResultJson;
import io.raftmq.client.ops.json.Shape;
import io.raftmq.client.ops.json.TopicJson;
import io.raftmq.client.settings.TopicTable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Topics and their partitions. */
final class TopicRoutes {

    private static final String TOPIC = "/topics/{topic}";
    private static final String PARTITION = TOPIC + "/partitions/{partition}";

    private record Details(ConfiguredTopic topic, PartitionUsage.Report usage) {}

    private static final Shape<Details> DETAILS = new Shape<Details>("TopicDetails")
            .including(TopicJson.TOPIC, Details::topic)
            .including(
                    TopicJson.USAGE, details -> new UsageTotals(details.usage().partitions()))
            .with(
                    "missingPartitions",
                    INT.list(),
                    details -> details.usage().unavailable().stream()
                            .map(TopicPartition::partition)
                            .toList());

    private TopicRoutes() {}

    static void addTo(Operations api) {
        api.change(
                        "createTopic",
                        "POST",
                        "/topics",
                        "Creates a topic; its partitions elect their leaders shortly afterwards")
                .with("!name", "The topic's name")
                .with("partitions:int", "1 to 10,000; default 4")
                .with(Field.of(TopicTable.CREATION))
                .with("ifNotExists:bool", "Return 200 if the topic exists, even with other settings")
                .status(201, 200)
                .responds(TopicJson.TOPIC, in -> CompletableFuture.completedFuture(create(in)));
        api.observe("describeTopic", TOPIC, "Shows a topic's settings, partitions, offsets and groups")
                .returns(DETAILS, TopicRoutes::describe);
        api.change(
                        "alterTopic",
                        "PATCH",
                        TOPIC,
                        "Changes the given settings, adds partitions, or stops and allows writes")
                .with("partitions:int", "The new partition count; it can only increase")
                .with(Field.of(TopicTable.CHANGE))
                .withDryRun(in -> Losses.ofAlteringTopic(
                        in.admin(), in.topic(), in.values().settings(TopicTable.CHANGE)))
                .returns(TopicJson.TOPIC, TopicRoutes::alter);
        api.change("deleteTopic", "DELETE", TOPIC, "Deletes a topic with all its messages")
                .withDryRun(in -> Losses.ofDeletingTopic(in.admin(), in.topic()))
                .returns(ResultJson.DELETED, in -> {
                    in.admin().deleteTopic(in.topic());
                    return in.topic();
                });
        addTrims(api);
        addPartitions(api);
    }

    private static void addTrims(Operations api) {
        String dryRun = "Return what would be deleted, with a `plan` for the trim route, and change nothing";
        api.change("emptyTopic", "POST", TOPIC + "/empty", "Deletes all messages, and keeps the topic and its groups")
                .with("dryRun:bool", dryRun)
                .returns(LossJson.TRIM, in -> carryOut(in, in.admin().previewTrim(in.topic(), StartFrom.latest())));
        api.change("trimTopic", "POST", TOPIC + "/trim", "Deletes the messages before a time or an offset")
                .with("before", "The first position that stays: a time, `latest`, or with `partition` an offset")
                .with("partition:int", "Only this partition")
                .with("dryRun:bool", dryRun)
                .with("plan", "Instead of the other parameters: delete exactly what a dry run showed")
                .returns(LossJson.TRIM, TopicRoutes::trim);
    }

    private static TopicOps.Trim trim(Input in) {
        Integer partition = in.integer("partition", 0, 9_999);
        TopicOps.checkTrim(in.has("plan"), in.has("before"), partition != null || in.flag("dryRun"), "'%s'");
        return in.has("plan")
                ? new TopicOps.Trim(in.admin().trimTopic(in.topic(), in.required("plan")), false)
                : carryOut(
                        in,
                        TopicOps.planTrim(
                                in.admin(), in.topic(), partition, in.required("before"), Input::parseTime, "'%s'"));
    }

    private static TopicOps.Trim carryOut(Input in, Deletion planned) {
        boolean dryRun = in.flag("dryRun");
        return new TopicOps.Trim(dryRun ? planned : in.admin().trimTopic(in.topic(), planned.plan()), dryRun);
    }

    private static void addPartitions(Operations api) {
        api.change("movePartition", "POST", PARTITION + "/move", "Starts moving a partition's replicas")
                .with("!to:[int]", "The node ids of the complete new replica set")
                .status(202)
                .returns(TopicJson.MOVE, in -> {
                    List<Integer> nodes =
                            in.all("to").stream().map(TopicRoutes::nodeId).toList();
                    in.admin().movePartition(in.partition(), nodes);
                    return new TopicJson.Move(in.partition(), nodes);
                });
        api.change("cancelMove", "DELETE", PARTITION + "/move", "Cancels a move in progress")
                .returns(TopicJson.MOVE, in -> {
                    in.admin().cancelMove(in.partition());
                    return new TopicJson.Move(in.partition(), List.of());
                });
        api.change("transferLeader", "POST", PARTITION + "/leader", "Transfers a partition's leadership")
                .with("!to:int", "The id of a node that holds a replica")
                .status(202)
                .returns(TopicJson.TRANSFER, in -> {
                    int node = nodeId(in.required("to"));
                    in.admin().transferLeader(in.partition(), node);
                    return new TopicJson.Transfer(in.partition(), node);
                });
    }

    /** The numbers of the partitions from {@code first} on, or just the one that the parameter "partition" names. */
    static int[] partitions(Input in, int first) {
        int count = TopicOps.existing(in.admin(), in.topic()).partitions().size();
        int only = in.integer("partition", 0, count - 1, -1);
        return IntStream.range(first, count)
                .filter(partition -> only < 0 || partition == only)
                .toArray();
    }

    private static WebResponse create(Input in) {
        String name = in.required("name");
        Map<String, String> settings = in.values().settings(TopicTable.CREATION);
        int partitions = in.integer("partitions", 1, 10_000, TopicOps.DEFAULT_PARTITIONS);
        return TopicOps.create(in.admin(), name, partitions, settings, in.flag("ifNotExists"))
                .map(created -> Output.json(201, TopicJson.TOPIC, created))
                .orElseGet(() -> Output.json(200, TopicJson.TOPIC, TopicOps.describe(in.admin(), name)));
    }

    private static ConfiguredTopic alter(Input in) {
        int partitions = in.integer("partitions", 1, 10_000, 0);
        return in.admin().alterTopicSettings(in.topic(), partitions, in.values().settings(TopicTable.CHANGE));
    }

    private static Details describe(Input in) {
        return new Details(TopicOps.describe(in.admin(), in.topic()), in.admin().usage(List.of(in.topic())));
    }

    private static int nodeId(String text) {
        if (!text.matches("\\d{1,9}")) {
            throw Input.invalid("to", "must hold node ids");
        }
        return Integer.parseInt(text);
    }
}
