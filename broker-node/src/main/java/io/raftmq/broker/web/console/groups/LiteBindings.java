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
import io.raftmq.meta.model.LiteBinding;

/** Binding groups to a parent of lite topics. The topic's page offers it, since a group has no page before its first consumer. */
public final class LiteBindings {
    static final Action BIND = new Action(
                    "group-bind", "action.bindLite", "action.bindLiteHelp", "group alter", LiteBindings::bind)
            .with(
                    Field.subject("group", "col.group").as(Field.Input.LINE),
                    Field.line("lite-bind-topic", "binding.parent", "").mandatory(),
                    flag("lite-wildcard", "binding.wildcard"),
                    flag("lite-exclusive", "binding.exclusive"),
                    flag("lite-reset-on-takeover", "binding.resetOnTakeover"),
                    flag("lite-reset-on-unsubscribe", "binding.resetOnUnsubscribe"),
                    Field.line("lite-quota", "binding.quota", "2000"));

    private LiteBindings() {}

    public static Button button(String topic) {
        return BIND.button("lite-bind-topic", topic);
    }

    static void addTo(Page page, String group, LiteBinding lite) {
        if (!lite.isBound()) {
            return;
        }
        page.offer(BIND.button(
                "group",
                group,
                "lite-bind-topic",
                lite.topic(),
                "lite-wildcard",
                lite.wildcard(),
                "lite-exclusive",
                lite.exclusive(),
                "lite-reset-on-takeover",
                lite.resetOnTakeover(),
                "lite-reset-on-unsubscribe",
                lite.resetOnUnsubscribe(),
                "lite-quota",
                lite.quota()));
        page.add(Block.Facts.titled("binding", "topic.lite")
                .and("binding.parent", text(lite.topic()))
                .and("binding.wildcard", onOrOff(lite.wildcard()))
                .and("binding.exclusive", onOrOff(lite.exclusive()))
                .and("binding.resetOnTakeover", onOrOff(lite.resetOnTakeover()))
                .and("binding.resetOnUnsubscribe", onOrOff(lite.resetOnUnsubscribe()))
                .and("binding.quota", count(lite.quota())));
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

    private static Field flag(String name, String key) {
        return Field.select(name, key, "", "true", "false");
    }
}
