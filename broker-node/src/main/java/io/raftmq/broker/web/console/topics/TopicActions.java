package io.raftmq.broker.web.console.topics;

import static io.raftmq.broker.web.console.view.Cell.code;
import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.monitor.stats.TopicStats;
import io.raftmq.broker.web.AdminParams;
import io.raftmq.broker.web.console.site.Action;
import io.raftmq.broker.web.console.site.Inputs;
import io.raftmq.broker.web.console.site.Outcome;
import io.raftmq.broker.web.console.site.Review;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Button;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.Deletion;
import io.raftmq.client.StartFrom;
import io.raftmq.client.ops.Loss;
import io.raftmq.client.ops.LossAudit;
import io.raftmq.client.ops.Losses;
import io.raftmq.client.ops.TopicOps;
import io.raftmq.client.settings.TopicTable;
import io.raftmq.meta.model.RouteAnswers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creating, changing, auditing, trimming and deleting topics. */
public final class TopicActions {
    private static final Field TOPIC = Field.subject("topic", "col.topic");
    private static final Field PARTITIONS = Field.line("partitions", "col.partitions", "4");

    static final Action CREATE = new Action(
                    "topic-create", "action.createTopic", "action.createTopicHelp", "topic create", (request, form) -> {
                        int partitions = form.integer("partitions", 1, 10_000, TopicOps.DEFAULT_PARTITIONS);
                        TopicOps.create(
                                request.admin(),
                                form.text("topic"),
                                partitions,
                                AdminParams.ofForm(form).settings(TopicTable.CREATION),
                                false);
                        return new Outcome(label("done.created", form.text("topic")), Links.topic(form.text("topic")));
                    })
            .with(TOPIC.as(Field.Input.LINE), PARTITIONS)
            .withSettings("topic", TopicTable.CREATION, key -> true);

    static final Action ALTER = new Action(
                    "topic-alter", "action.settings", "action.alterTopicHelp", "topic alter", (request, form) -> {
                        int partitions = form.integer("partitions", 1, 10_000, 0);
                        request.admin().alterTopicSettings(form.text("topic"), partitions, change(form));
                        return new Outcome(label("done.saved"), Links.topic(form.text("topic")));
                    })
            .with(TOPIC, PARTITIONS)
            .withSettings("topic", TopicTable.CHANGE, key -> true)
            .deleting(
                    "topic",
                    (request, form) -> Losses.ofAlteringTopic(request.admin(), form.text("topic"), change(form)))
            .confirmingIf("topic", TopicActions::erasure);

    static final Action DELETE = new Action(
                    "topic-delete", "action.deleteTopic", "action.deleteTopicHelp", "topic delete", (request, form) -> {
                        request.admin().deleteTopic(form.text("topic"));
                        return new Outcome(label("done.deleted", form.text("topic")), "/topics");
                    })
            .with(TOPIC)
            .deleting("topic", (request, form) -> Losses.ofDeletingTopic(request.admin(), form.text("topic")))
            .irreversible();

    static final Action EMPTY = new Action(
                    "topic-empty", "action.emptyTopic", "action.emptyTopicHelp", "topic empty", TopicActions::trim)
            .with(TOPIC)
            .planning((request, form) -> review(request.admin().previewTrim(form.text("topic"), StartFrom.latest())))
            .confirming("topic");

    static final Action TRIM = new Action(
                    "topic-trim", "action.trimTopic", "action.trimTopicHelp", "topic trim", TopicActions::trim)
            .with(
                    TOPIC,
                    Field.line("before", "topic.trimBefore", "-2d").mandatory(),
                    Field.line("partition", "col.partition", ""))
            .planning(TopicActions::planTrim)
            .confirming("topic");

    static final Action AUDIT = new Action(
                    "topic-audit", "action.audit", "action.auditHelp", "audit", TopicActions::audit)
            .with(TOPIC)
            .forGrantees();

    private TopicActions() {}

    public static void addTo(Site site) {
        site.actions(CREATE, ALTER, DELETE, EMPTY, TRIM, AUDIT);
        TopicPermissions.addTo(site);
    }

    private static Review planTrim(WebRequest request, Params form) {
        return review(TopicOps.planTrim(
                request.admin(),
                form.text("topic"),
                Inputs.integer(form, "partition"),
                form.text("before"),
                Inputs.times(request),
                "'%s'"));
    }

    private static Review review(Deletion planned) {
        return Review.of(Loss.of(planned), planned.plan());
    }

    private static Outcome trim(WebRequest request, Params form) {
        Loss loss = Loss.of(request.admin().trimTopic(form.text("topic"), form.text(Review.PLAN)));
        return new Outcome(
                label("done.trimmed", count(loss.messages())),
                Links.topic(form.text("topic")),
                List.of(Review.groups(loss)),
                "");
    }

    /** The replication factor stays blank, since giving it queues moves. */
    static Button alterButton(TopicStats topic) {
        Map<String, String> now = new HashMap<>(
                TopicTable.describe(RouteAnswers.settings(topic.topic().config())));
        now.remove(TopicTable.REPLICAS);
        return ALTER.buttonWith(
                now,
                "topic",
                topic.topic().name(),
                "partitions",
                topic.partitions().size());
    }

    private static Map<String, String> change(Params form) {
        return AdminParams.ofForm(form).settings(TopicTable.CHANGE);
    }

    private static Optional<Cell> erasure(WebRequest request, Params form) {
        if (form.optional(TopicTable.REPLICAS).isEmpty()) {
            return Optional.empty();
        }
        int replicas = form.integer(TopicTable.REPLICAS, 1, Integer.MAX_VALUE);
        int erased = TopicOps.erasedReplicas(request.admin(), form.text("topic"), replicas);
        return erased == 0
                ? Optional.empty()
                : Optional.of(label("topic.erasesReplicas", erased, TopicOps.toleratedFailures(replicas)));
    }

    private static Outcome audit(WebRequest request, Params form) {
        LossAudit audit = LossAudit.of(request.admin().audit(form.text("topic")).catchUp(), false);
        Table table = new Table(
                "findings",
                "audit.findings",
                "audit.clean",
                "col.partition",
                "col.producer",
                "audit.lost",
                "audit.duplicated");
        audit.listed()
                .forEach(session -> table.row(
                        text(session.partition().partition()),
                        code(session.producerId() + "." + session.epoch()),
                        count(session.lost()).alarming(),
                        count(session.repeats()).alarming()));
        Cell checked = label("done.audited", count(audit.messages()));
        return new Outcome(checked, Links.topic(form.text("topic")), List.of(table), "");
    }
}
