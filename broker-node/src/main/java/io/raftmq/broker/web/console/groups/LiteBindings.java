package io.raftmq.broker.web.console.groups;

import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.web.AdminParams;
import io.raftmq.broker.web.console.site.Action;
import io.raftmq.broker.web.console.site.Outcome;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Button;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Page;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.settings.GroupTable;
import io.raftmq.meta.model.LiteBinding;
import java.util.Map;

/** Binding groups to a parent of lite topics. The topic's page offers it, since a group has no page before its first consumer. */
public final class LiteBindings {
    static final Action BIND = new Action(
                    "group-bind", "action.bindLite", "action.bindLiteHelp", "group alter", LiteBindings::bind)
            .with(
                    Field.subject("group", "col.group").as(Field.Input.LINE),
                    Field.setting("group", GroupTable.CHANGE.row(GroupTable.BIND_TOPIC))
                            .mandatory())
            .withSettings(
                    "group", GroupTable.CHANGE, key -> GroupTable.isLite(key) && !key.equals(GroupTable.BIND_TOPIC));

    private LiteBindings() {}

    public static Button button(String topic) {
        return BIND.button("lite-bind-topic", topic);
    }

    static void addTo(Page page, String group, Map<String, String> settings, LiteBinding lite) {
        if (!lite.isBound()) {
            return;
        }
        page.offer(BIND.buttonWith(settings, "group", group));
        page.add(Block.Facts.titled("binding", "topic.lite")
                .and("group.liteBindTopic", text(lite.topic()))
                .and("group.liteWildcard", onOrOff(lite.wildcard()))
                .and("group.liteExclusive", onOrOff(lite.exclusive()))
                .and("group.liteResetOnTakeover", onOrOff(lite.resetOnTakeover()))
                .and("group.liteResetOnUnsubscribe", onOrOff(lite.resetOnUnsubscribe()))
                .and("group.liteQuota", count(lite.quota())));
    }

    public static Cell onOrOff(boolean on) {
        return label(on ? "binding.on" : "binding.off");
    }

    private static Outcome bind(WebRequest request, Params form) {
        String topic = form.text("lite-bind-topic");
        return Outcome.of(
                AdminParams.ofForm(form).alterGroup(request.admin(), form.text("group")),
                label("done.saved"),
                Links.topic(topic));
    }
}
