package io.raftmq.broker.web.console.topics;

import static io.raftmq.broker.web.console.view.Cell.code;
import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.web.console.site.Action;
import io.raftmq.broker.web.console.site.Inputs;
import io.raftmq.broker.web.console.site.Outcome;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.DiskFullPolicy;
import io.raftmq.client.FlushMode;
import io.raftmq.client.ProducerAudit;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.text.Sizes;
import java.util.List;

/** Creating, changing, auditing and deleting topics. */
public final class TopicActions {
    private static final Field TOPIC = Field.subject("topic", "col.topic");
    private static final Field PARTITIONS = Field.line("partitions", "col.partitions", "4");
    private static final Field[] SETTINGS = {
        Field.line("retention", "col.retention", "3d"), Field.line("retention-bytes", "topic.retentionBytes", "none"),
        Field.select("flush", "topic.flush", "", "SYNC", "ASYNC"),
                Field.line("max-message-bytes", "topic.maxMessage", "4MiB"),
        Field.line("dedupe-window", "topic.dedupe", "4h"),
                Field.select("disk-full-policy", "topic.diskFull", "", "DEFAULT", "DELETE", "REFUSE")
    };

    static final Action CREATE = new Action(
                    "topic-create", "action.createTopic", "action.createTopicHelp", "topic create", (request, form) -> {
                        request.admin()
                                .createTopic(
                                        form.text("topic"), form.integer("partitions", 1, 10_000, 4), settings(form));
                        return new Outcome(label("done.created", form.text("topic")), Links.topic(form.text("topic")));
                    })
            .with(TOPIC.as(Field.Input.LINE), PARTITIONS, Field.line("replicas", "col.replicas", ""))
            .with(SETTINGS);

    static final Action ALTER = new Action(
                    "topic-alter", "action.settings", "action.alterTopicHelp", "topic alter", (request, form) -> {
                        request.admin()
                                .alterTopic(
                                        form.text("topic"), form.integer("partitions", 1, 10_000, 0), settings(form));
                        return new Outcome(label("done.saved"), Links.topic(form.text("topic")));
                    })
            .with(TOPIC, PARTITIONS)
            .with(SETTINGS);

    static final Action DELETE = new Action(
                    "topic-delete", "action.deleteTopic", "action.deleteTopicHelp", "topic delete", (request, form) -> {
                        request.admin().deleteTopic(form.text("topic"));
                        return new Outcome(label("done.deleted", form.text("topic")), "/topics");
                    })
            .with(TOPIC)
            .confirming("topic");

    static final Action AUDIT = new Action(
                    "topic-audit", "action.audit", "action.auditHelp", "audit", TopicActions::audit)
            .with(TOPIC)
            .forGrantees();

    private TopicActions() {}

    public static void addTo(Site site) {
        site.actions(CREATE, ALTER, DELETE, AUDIT);
    }

    private static Outcome audit(WebRequest request, Params form) {
        List<ProducerAudit> sessions = request.admin().audit(form.text("topic")).catchUp();
        Table table = new Table(
                "findings",
                "audit.findings",
                "audit.clean",
                "col.partition",
                "col.producer",
                "audit.lost",
                "audit.duplicated");
        sessions.stream()
                .filter(session -> !session.isClean())
                .forEach(session -> table.row(
                        text(session.partition().partition()),
                        code(session.producerId() + "." + session.epoch()),
                        count(session.lost()).alarming(),
                        count(session.repeats()).alarming()));
        Cell checked = label(
                "done.audited",
                count(sessions.stream().mapToLong(ProducerAudit::queued).sum()));
        return new Outcome(checked, Links.topic(form.text("topic")), List.of(table), "");
    }

    private static TopicSettings settings(Params form) {
        return new TopicSettings(
                Inputs.integer(form, "replicas"),
                Inputs.duration(form, "retention"),
                form.optional("retention-bytes", TopicActions::retentionBytes).orElse(null),
                Inputs.choice(form, "flush", FlushMode.class),
                form.optional("max-message-bytes", size -> Math.toIntExact(Sizes.parse(size)))
                        .orElse(null),
                Inputs.duration(form, "dedupe-window"),
                Inputs.choice(form, "disk-full-policy", DiskFullPolicy.class));
    }

    /** A forgotten unit would delete nearly everything. */
    private static long retentionBytes(String size) {
        long limit = Sizes.parse(size);
        if (limit > 1 && limit <= 1_024 && size.strip().matches("\\d+")) {
            throw new IllegalArgumentException(
                    "it has no unit; write " + limit + "GiB, " + limit + "MiB or " + limit + "B");
        }
        return limit;
    }
}
