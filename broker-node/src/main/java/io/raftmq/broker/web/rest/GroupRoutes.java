package io.raftmq.broker.web.rest;

import io.raftmq.client.Admin;
import io.raftmq.client.ClaimKey;
import io.raftmq.client.ClaimResult;
import io.raftmq.client.ClaimStatus;
import io.raftmq.client.GroupCopy;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.OffsetMove;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.cli.CliModels;
import io.raftmq.client.cli.support.Json;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Consumer groups, their offsets and their claims. */
final class GroupRoutes {

    static final String GROUP = "/groups/{group}";

    private static final String MOVES = "partitions:[OffsetMove]";
    private static final String COPIES = "partitions:[GroupCopy]";
    private static final List<Field> RESET = List.of(
            Field.of("!topic", "The topic"),
            Field.of("dryRun:bool", "Return the old and new offsets, and change nothing"));
    private static final List<Field> CLAIM =
            List.of(Field.of("!topic", "The topic"), Field.of("!key", "The claim's key"));

    private GroupRoutes() {}

    static void addTo(Operations api) {
        api.observe("describeGroup", GROUP, "Shows a group's mode, subscriptions, members, offsets and lag")
                .with("topic", "Only this topic")
                .returns("Group", in -> CliModels.describeGroup(in.admin(), in.group(), in.text("topic")));
        api.observe("groupLedger", GROUP + "/ledger", "Shows what became of every message of a group's topics")
                .with("topic", "Only this topic, subscribed or not")
                .returns("Ledger", in -> CliModels.groupLedger(in.admin(), in.group(), in.text("topic")));
        api.change(
                        "alterGroup",
                        "PATCH",
                        GROUP,
                        "Changes the given settings, also before the group's first consumer starts")
                .with("retry", "The retry backoff: `10s`, `1s,5s,1m`, `1s*2..10m` or `rocketmq`")
                .with("maxAttempts:int", "The maximum delivery attempts per message")
                .with("whenExhausted", "`DEAD_LETTER` or `BLOCK`")
                .with("consumeTimeout:duration", "The lease duration for consumers that do not set one")
                .with("deadLetterRetention:duration", "How long dead letters are kept, or `none` for no limit")
                .with("expiredTo", "`NOWHERE` or `DEAD_LETTER`")
                .returns(
                        "GroupSettings",
                        in -> CliModels.groupSettings(in.admin().alterGroup(in.group(), settings(in))));
        api.change("deleteGroup", "DELETE", GROUP, "Deletes a group with its offsets and dead letters")
                .returns("deleted", in -> {
                    CliModels.deleteGroup(in.admin(), in.group());
                    return Json.map("deleted", in.group());
                });
        addPositions(api);
        api.read("getClaim", GROUP + "/claim", "Shows the idempotency claim on a key")
                .with(CLAIM)
                .returns("status token:id leftMs:int", in -> CliModels.claim(claim(in)));
        api.change(
                        "releaseClaim",
                        "DELETE",
                        GROUP + "/claim",
                        "Releases a key, so that its message can be processed again")
                .with(CLAIM)
                .returns("released token:id", in -> {
                    ClaimResult found = claim(in);
                    if (found.status() != ClaimStatus.FREE) {
                        in.request().client().claims().release(found.key(), found.token());
                    }
                    return Json.map("released", found.key().key(), "token", found.token());
                });
    }

    private static void addPositions(Operations api) {
        api.change("resetOffset", "POST", GROUP + "/reset-offset", "Resets a group's offsets in a topic")
                .with(RESET)
                .with("!to", "`earliest`, `latest`, a time, or with `partition` an offset")
                .with("partition:int", "Only this partition")
                .returns(MOVES, in -> moves(in, reset(in)));
        api.change("skipBacklog", "POST", GROUP + "/skip", "Skips a group's entire backlog in a topic")
                .with(RESET)
                .returns(MOVES, in -> moves(in, resetAll(in, StartFrom.latest())));
        api.change("cloneGroup", "POST", GROUP + "/clone", "Creates a group at this group's current position")
                .with("!name", "The new group")
                .status(201)
                .returns(COPIES, in -> copies(in.admin().cloneGroup(in.group(), in.required("name"))));
        api.change("forkGroup", "POST", GROUP + "/fork", "Creates a group at this group's position at a past time")
                .with("!name", "The new group")
                .with("!at:time", "A time in the last three days; it is rounded down to the minute")
                .status(201)
                .returns(
                        COPIES,
                        in -> copies(in.admin()
                                .forkGroup(in.group(), in.required("name"), in.required("at", Input::parseTime))));
    }

    private static GroupSettings settings(Input in) {
        return new GroupSettings(
                in.optional("retry", CliModels::parseRetryPolicy).orElse(null),
                in.integer("maxAttempts", 1, Integer.MAX_VALUE),
                in.choice("whenExhausted", GroupSettings.WhenExhausted.class),
                in.duration("consumeTimeout"),
                in.duration("deadLetterRetention"),
                in.choice("expiredTo", GroupSettings.ExpiredTo.class));
    }

    private static List<OffsetMove> reset(Input in) {
        Integer partition = in.integer("partition", 0, 9_999);
        if (partition == null) {
            return resetAll(in, in.required("to", Input::parsePosition));
        }
        Admin admin = in.admin();
        TopicPartition at = new TopicPartition(in.required("topic"), partition);
        if (in.required("to").matches("\\d+")) {
            long offset = in.count("to");
            return in.flag("dryRun")
                    ? List.of(admin.previewReset(in.group(), at, offset))
                    : apply(in, () -> Map.of(at, admin.resetOffset(in.group(), at, offset)));
        }
        StartFrom to = in.required("to", Input::parsePosition);
        return in.flag("dryRun")
                ? List.of(admin.previewReset(in.group(), at, to))
                : apply(in, () -> Map.of(at, admin.resetOffset(in.group(), at, to)));
    }

    private static List<OffsetMove> resetAll(Input in, StartFrom to) {
        String topic = in.required("topic");
        return in.flag("dryRun")
                ? in.admin().previewReset(in.group(), topic, to)
                : apply(in, () -> in.admin().resetOffset(in.group(), topic, to));
    }

    private static List<OffsetMove> apply(Input in, Supplier<Map<TopicPartition, Long>> reset) {
        return CliModels.reset(in.admin(), in.group(), in.required("topic"), reset);
    }

    private static Object moves(Input in, List<OffsetMove> moves) {
        return Json.map("partitions", CliModels.moves(moves, in.flag("dryRun")));
    }

    private static Object copies(List<GroupCopy> copies) {
        return Json.map("partitions", CliModels.copies(copies));
    }

    private static ClaimResult claim(Input in) {
        return in.request().client().claims().look(new ClaimKey(in.required("topic"), in.group(), in.required("key")));
    }
}
