package io.raftmq.broker.web.console.cluster;

import static io.raftmq.broker.web.console.view.Cell.label;

import io.raftmq.broker.web.console.site.Action;
import io.raftmq.broker.web.console.site.Outcome;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.Params;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.wire.text.Sizes;
import java.util.List;
import java.util.Map;

/** Changes to nodes and to the placement of partitions. */
public final class NodeActions {
    private static final Field NODE = Field.subject("node", "col.node");
    private static final Field TOPIC = Field.subject("topic", "col.topic");
    private static final Field PARTITION = Field.subject("partition", "col.partition");
    private static final String POLICY_KEY = "disk.full.policy";
    private static final Field POLICY = Field.select("policy", "topic.diskFullPolicy", "refuse", "delete")
            .withOption("")
            .mandatory();

    static final Action SCRUB = new Action(
                    "node-scrub", "action.scrub", "action.scrubHelp", "node scrub", (request, form) -> {
                        request.admin()
                                .startScrub(
                                        node(form),
                                        form.optional("rate", Sizes::parse).orElse(0L));
                        return started(Links.node(node(form)));
                    })
            .with(NODE, Field.line("rate", "field.readRate", "200MiB"));

    static final Action DRAIN = new Action(
                    "node-drain",
                    "action.drain",
                    "action.drainHelp",
                    "node drain",
                    (request, form) -> new Outcome(
                            label("done.draining", request.admin().drainNode(node(form))), Links.node(node(form))))
            .with(NODE)
            .confirming("node");

    static final Action UNDRAIN = new Action(
                    "node-undrain", "action.undrain", "action.undrainHelp", "node drain --undo", (request, form) -> {
                        request.admin().undrainNode(node(form));
                        return new Outcome(label("done.saved"), Links.node(node(form)));
                    })
            .with(NODE);

    static final Action REMOVE = new Action(
                    "node-remove", "action.remove", "action.removeHelp", "node remove", (request, form) -> {
                        request.admin().removeNode(node(form));
                        return new Outcome(label("done.saved"), "/nodes");
                    })
            .with(NODE)
            .confirming("node");

    static final Action MOVE = new Action(
                    "partition-move", "action.move", "action.moveHelp", "partition move", (request, form) -> {
                        List<String> ids = List.of(form.text("to").split(",", -1));
                        if (!ids.stream().allMatch(id -> id.matches("\\d{1,9}"))) {
                            throw HttpError.badRequest(
                                    "write the node ids with commas and without spaces, such as 1,2,4");
                        }
                        request.admin()
                                .movePartition(
                                        partition(form),
                                        ids.stream().map(Integer::valueOf).toList());
                        return started(Links.topic(form.text("topic")));
                    })
            .with(
                    TOPIC,
                    PARTITION,
                    Field.line("to", "field.replicaNodes", "1,2,4").mandatory());

    static final Action CANCEL_MOVE = new Action(
                    "partition-cancel-move",
                    "action.cancelMove",
                    "action.cancelMoveHelp",
                    "partition move --cancel",
                    (request, form) -> {
                        request.admin().cancelMove(partition(form));
                        return new Outcome(label("done.saved"), Links.topic(form.text("topic")));
                    })
            .with(TOPIC, PARTITION);

    static final Action TRANSFER = new Action(
                    "leader-transfer", "action.transfer", "action.transferHelp", "leader transfer", (request, form) -> {
                        request.admin().transferLeader(partition(form), form.integer("to", 0, Integer.MAX_VALUE));
                        return started(Links.topic(form.text("topic")));
                    })
            .with(TOPIC, PARTITION, Field.line("to", "field.newLeader", "2").mandatory());

    static final Action DISK_POLICY = new Action(
                    "disk-policy", "topic.diskFullPolicy", "action.diskPolicyHelp", "config set", (request, form) -> {
                        request.admin().alterSettings(SettingsChange.setting(Map.of(POLICY_KEY, form.text("policy"))));
                        return new Outcome(label("done.saved"), "/nodes");
                    })
            .with(POLICY)
            .adding(form -> List.of(POLICY_KEY + "=" + POLICY.valueIn(form)));

    private NodeActions() {}

    public static void addTo(Site site) {
        site.actions(SCRUB, DRAIN, UNDRAIN, REMOVE, MOVE, CANCEL_MOVE, TRANSFER, DISK_POLICY);
    }

    private static Outcome started(String next) {
        return new Outcome(label("done.started"), next);
    }

    private static int node(Params form) {
        return form.integer("node", 0, Integer.MAX_VALUE);
    }

    private static TopicPartition partition(Params form) {
        return new TopicPartition(form.text("topic"), form.integer("partition", 0, Integer.MAX_VALUE));
    }
}
