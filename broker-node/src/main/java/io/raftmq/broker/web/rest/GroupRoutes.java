package io.raftmq.broker.web.rest;

import io.raftmq.client.ClaimKey;
import io.raftmq.client.CurrentMessage;
import io.raftmq.client.GroupCopy;
import io.raftmq.client.ops.GroupOps;
import io.raftmq.client.ops.GroupReport;
import io.raftmq.client.ops.Losses;
import io.raftmq.client.ops.Position;
import io.raftmq.client.ops.Warned;
import io.raftmq.client.ops.json.GroupJson;
import io.raftmq.client.ops.json.LedgerJson;
import io.raftmq.client.ops.json.ResultJson;
import io.raftmq.client.ops.json.Shape;
import io.raftmq.client.settings.GroupTable;
import java.util.Collection;
import java.util.List;

/** Consumer groups, their offsets and their claims. */
final class GroupRoutes {

    static final String GROUP = "/groups/{group}";

    private static final Shape<Collection<? extends GroupOps.Reset>> MOVES =
            Shape.of("partitions", GroupJson.OFFSET_MOVE.list());
    private static final Shape<Warned<List<GroupCopy>>> COPIES =
            ResultJson.warned(new Shape<List<GroupCopy>>().with("partitions", GroupJson.COPY.list(), copies -> copies));
    private static final Shape<Collection<? extends CurrentMessage>> CURRENT =
            Shape.of("messages", GroupJson.CURRENT.list());
    private static final List<Field> RESET = List.of(
            Field.of("!topic", "The topic"),
            Field.of("dryRun:bool", "Return the old and new offsets, and change nothing"));
    private static final List<Field> CLAIM =
            List.of(Field.of("!topic", "The topic"), Field.of("!key", "The claim's key"));

    private GroupRoutes() {}

    static void addTo(Operations api, Scans scans) {
        api.observeGroup("describeGroup", GROUP, "Shows a group's mode, subscriptions, members, offsets and lag")
                .with("topic", "Only this topic")
                .returns(GroupJson.GROUP, in -> GroupReport.read(in.admin(), in.group(), in.text("topic")));
        api.observeGroup("groupLedger", GROUP + "/ledger", "Shows what became of every message of a group's topics")
                .with("topic", "Only this topic, subscribed or not")
                .returns(LedgerJson.LEDGER, in -> GroupOps.ledger(in.admin(), in.group(), in.text("topic")));
        api.change(
                        "alterGroup",
                        "PATCH",
                        GROUP,
                        "Changes the given settings, also before the group's first consumer starts")
                .with(Field.of(GroupTable.CHANGE))
                .withDryRun(in -> Losses.ofAlteringGroup(
                        in.admin(), in.group(), in.values().settings(GroupTable.CHANGE)))
                .returns(
                        ResultJson.warned(GroupJson.SETTINGS), in -> in.values().alterGroup(in.admin(), in.group()));
        api.change("pauseGroup", "POST", GROUP + "/pause", "Stops deliveries to a group; its consumers wait")
                .returns(ResultJson.warned(GroupJson.SETTINGS), in -> GroupOps.setPaused(in.admin(), in.group(), true));
        api.change("resumeGroup", "POST", GROUP + "/resume", "Ends a group's pause")
                .returns(
                        ResultJson.warned(GroupJson.SETTINGS), in -> GroupOps.setPaused(in.admin(), in.group(), false));
        api.change("deleteGroup", "DELETE", GROUP, "Deletes a group with its offsets and dead letters")
                .withDryRun(in -> Losses.ofDeletingGroup(in.admin(), in.group()))
                .returns(ResultJson.DELETED, in -> {
                    GroupOps.delete(in.admin(), in.group());
                    return in.group();
                });
        addPositions(api, scans);
        addLiteTopics(api);
        api.read("getClaim", GROUP + "/claim", "Shows the idempotency claim on a key")
                .with(CLAIM)
                .returns(GroupJson.CLAIM, in -> in.request().client().claims().look(claim(in)));
        api.change(
                        "releaseClaim",
                        "DELETE",
                        GROUP + "/claim",
                        "Releases a key, so that its message can be processed again")
                .with(CLAIM)
                .returns(
                        GroupJson.RELEASED,
                        in -> GroupOps.releaseClaim(in.request().client().claims(), claim(in)));
    }

    private static void addPositions(Operations api, Scans scans) {
        api.change("resetOffset", "POST", GROUP + "/reset-offset", "Resets a group's offsets in a topic")
                .with(RESET)
                .with("!to", "`earliest`, `latest`, a time, or with `partition` an offset")
                .with("partition:int", "Only this partition")
                .returns(MOVES, GroupRoutes::reset);
        api.change("skipBacklog", "POST", GROUP + "/skip", "Skips a group's entire backlog in a topic")
                .with(RESET)
                .returns(
                        ResultJson.warned(new Shape<List<GroupOps.Reset>>().including(MOVES, moves -> moves)),
                        in -> GroupOps.skip(in.admin(), in.group(), in.required("topic"), in.flag("dryRun")));
        api.observeGroup(
                        "currentMessages",
                        GROUP + "/current",
                        "Lists the messages that a group is working on or stuck on, and who holds each")
                .with("topic", "Only this topic")
                .returns(CURRENT, in -> GroupOps.current(in.admin(), in.group(), in.text("topic")));
        api.change(
                        "skipMessage",
                        "POST",
                        GROUP + "/skip-message",
                        "Moves one message to the dead letter queue; `skipped` is false if it was there already")
                .with("!id", "The message's id")
                .returns(
                        GroupJson.SKIPPED,
                        in -> in.admin().skipMessage(in.group(), in.required("id", id -> scans.messageId(in, id))));
        api.change("cloneGroup", "POST", GROUP + "/clone", "Creates a group at this group's current position")
                .with("!name", "The new group")
                .status(201)
                .returns(COPIES, in -> GroupOps.copy(in.admin(), in.group(), in.required("name"), null));
        api.change("forkGroup", "POST", GROUP + "/fork", "Creates a group at this group's position at a past time")
                .with("!name", "The new group")
                .with("!at:time", "A time in the last three days; it is rounded down to the minute")
                .status(201)
                .returns(
                        COPIES,
                        in -> GroupOps.copy(
                                in.admin(), in.group(), in.required("name"), in.required("at", Input::parseTime)));
    }

    private static void addLiteTopics(Operations api) {
        api.observeGroup(
                        "describeLiteTopic",
                        GROUP + "/lite",
                        "Shows a group's position in one lite topic, and its subscribers")
                .with("!name", "The lite topic")
                .returns(GroupJson.LITE_TOPIC, in -> in.admin().describeLiteTopic(in.group(), in.required("name")));
        api.change("resetLiteTopic", "POST", GROUP + "/reset-lite", "Resets a group's position in one lite topic")
                .with("!name", "The lite topic")
                .with("!to", "`earliest`, `latest`, a time or an offset")
                .returns(
                        GroupJson.LITE_TOPIC,
                        in -> GroupOps.resetLite(
                                in.admin(),
                                in.group(),
                                in.required("name"),
                                in.required("to", text -> Position.parseLite(text, Input::parseTime, "'%s'"))));
    }

    private static List<GroupOps.Reset> reset(Input in) {
        Integer partition = in.integer("partition", 0, 9_999);
        Position to = in.required("to", text -> Position.parse(text, partition, Input::parseTime, "'%s'"));
        return GroupOps.reset(in.admin(), in.group(), in.required("topic"), to, in.flag("dryRun"));
    }

    private static ClaimKey claim(Input in) {
        return new ClaimKey(in.required("topic"), in.group(), in.required("key"));
    }
}
