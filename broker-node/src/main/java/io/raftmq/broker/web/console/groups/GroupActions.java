package io.raftmq.broker.web.console.groups;

import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.web.AdminParams;
import io.raftmq.broker.web.console.messages.SkipAction;
import io.raftmq.broker.web.console.site.Action;
import io.raftmq.broker.web.console.site.Inputs;
import io.raftmq.broker.web.console.site.Outcome;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Button;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.OffsetMove;
import io.raftmq.client.ops.GroupOps;
import io.raftmq.client.ops.Loss;
import io.raftmq.client.ops.Losses;
import io.raftmq.client.ops.Position;
import io.raftmq.client.settings.GroupTable;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Changing, pausing, resetting, copying and deleting consumer groups. */
public final class GroupActions {
    private static final Field GROUP = Field.subject("group", "col.group");
    private static final Field TARGET =
            Field.subject("target", "field.newGroup").as(Field.Input.LINE);

    private static final Action ALTER = new Action(
                    "group-alter", "action.settings", "action.alterGroupHelp", "group alter", GroupActions::alter)
            .with(GROUP)
            .withSettings("group", GroupTable.CHANGE, key -> !GroupTable.isLite(key))
            .deleting("group", GroupActions::expiringLetters);

    /** For groups that commit offsets, whose clients retry by themselves. */
    private static final Action ALTER_RETENTION = new Action(
                    "group-retention",
                    "action.settings",
                    "action.groupRetentionHelp",
                    "group alter",
                    GroupActions::alter)
            .with(GROUP)
            .withSettings(
                    "group",
                    GroupTable.CHANGE,
                    Set.of("dead-letter-retention", "defaults", GroupTable.CANARY_PROPERTY)::contains)
            .deleting("group", GroupActions::expiringLetters);

    static final Action PAUSE = new Action(
                    "group-pause", "action.pause", "action.pauseHelp", "group pause", (request, form) -> {
                        var result = GroupOps.setPaused(request.admin(), form.text("group"), true);
                        return Outcome.of(result, label("done.paused"), Links.group(form.text("group")));
                    })
            .with(GROUP);

    static final Action RESUME = new Action(
                    "group-resume", "action.resume", "action.resumeHelp", "group resume", (request, form) -> {
                        var result = GroupOps.setPaused(request.admin(), form.text("group"), false);
                        return Outcome.of(result, label("done.resumed"), Links.group(form.text("group")));
                    })
            .with(GROUP);

    static final Action RESET = new Action(
                    "group-reset", "action.reset", "action.resetHelp", "group reset-offset", GroupActions::reset)
            .with(
                    GROUP,
                    Field.subject("topic", "col.topic").withOption("--topic"),
                    Field.line("to", "field.position", "").mandatory().suggesting(List.of("earliest", "latest", "-1h")),
                    Field.line("partition", "col.partition", ""))
            .previewing(GroupActions::preview)
            .confirming("group")
            .forGrantees();

    static final Action CLONE = new Action(
                    "group-clone",
                    "action.clone",
                    "action.cloneHelp",
                    "group clone",
                    (request, form) -> copy(request, form, null))
            .with(GROUP, TARGET);

    static final Action FORK = new Action(
                    "group-fork",
                    "action.fork",
                    "action.forkHelp",
                    "group fork",
                    (request, form) -> copy(request, form, Objects.requireNonNull(Inputs.instant(request, form, "at"))))
            .with(GROUP, TARGET, Field.line("at", "col.time", "-1h").mandatory());

    static final Action DELETE = new Action(
                    "group-delete",
                    "action.deleteGroup",
                    "action.deleteGroupHelp",
                    "group delete",
                    GroupActions::delete)
            .with(GROUP)
            .deleting("group", (request, form) -> Losses.ofDeletingGroup(request.admin(), form.text("group")))
            .irreversible();

    private GroupActions() {}

    public static void addTo(Site site) {
        site.actions(
                ALTER,
                ALTER_RETENTION,
                LiteBindings.BIND,
                PAUSE,
                RESUME,
                SkipAction.SKIP,
                RESET,
                LiteTopicPage.RESET,
                CLONE,
                FORK,
                DELETE);
    }

    static Button alterButton(GroupDescription group, Map<String, String> settings) {
        return (GroupSetup.isRetriedByBroker(group) ? ALTER : ALTER_RETENTION)
                .buttonWith(settings, "group", group.group());
    }

    private static Outcome alter(WebRequest request, Params form) {
        AdminParams.ofForm(form).alterGroup(request.admin(), form.text("group"));
        return new Outcome(label("done.saved"), Links.group(form.text("group")));
    }

    private static Loss expiringLetters(WebRequest request, Params form) {
        return Losses.ofAlteringGroup(
                request.admin(), form.text("group"), AdminParams.ofForm(form).settings(GroupTable.CHANGE));
    }

    private static Outcome copy(WebRequest request, Params form, @Nullable Instant at) {
        String target = form.text("target");
        return Outcome.of(
                GroupOps.copy(request.admin(), form.text("group"), target, at),
                label("done.created", target),
                Links.group(target));
    }

    private static Outcome delete(WebRequest request, Params form) {
        GroupOps.delete(request.admin(), form.text("group"));
        return new Outcome(label("done.deleted", form.text("group")), "/groups");
    }

    private static Outcome reset(WebRequest request, Params form) {
        move(request, form, false);
        return new Outcome(label("done.reset"), Links.group(form.text("group")));
    }

    private static Block preview(WebRequest request, Params form) {
        Stream<OffsetMove> moves = move(request, form, true).stream().map(GroupOps.Reset::move);
        Table table = new Table(
                "preview",
                "reset.preview",
                "group.noProgress",
                "col.partition",
                "col.offset",
                "reset.newOffset",
                "col.lag",
                "reset.newLag");
        moves.forEach(move -> table.row(
                text(move.partition().partition()),
                move.before().offset() < 0 ? Cell.NONE : count(move.before().offset()),
                count(move.offset()),
                count(move.before().lag()),
                count(move.lag())));
        return table;
    }

    private static List<GroupOps.Reset> move(WebRequest request, Params form, boolean dryRun) {
        Position to = Position.parse(form.text("to"), Inputs.integer(form, "partition"), Inputs.times(request), "'%s'");
        return GroupOps.reset(request.admin(), form.text("group"), form.text("topic"), to, dryRun);
    }
}
