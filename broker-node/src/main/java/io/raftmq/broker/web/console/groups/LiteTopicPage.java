package io.raftmq.broker.web.console.groups;

import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.web.console.site.Action;
import io.raftmq.broker.web.console.site.Inputs;
import io.raftmq.broker.web.console.site.Outcome;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Page;
import io.raftmq.broker.web.console.view.Section;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.LiteTopicDescription;
import io.raftmq.client.ops.GroupOps;
import io.raftmq.client.ops.Position;
import java.util.List;

/** A group's position in one lite topic, its subscribers and its reset. */
final class LiteTopicPage {
    static final Action RESET = new Action(
                    "group-reset-lite",
                    "action.resetLite",
                    "action.resetLiteHelp",
                    "group reset-lite",
                    LiteTopicPage::reset)
            .with(
                    Field.subject("group", "col.group"),
                    Field.subject("name", "lite.name"),
                    Field.line("to", "field.position", "").mandatory().suggesting(List.of("earliest", "latest", "-1h")))
            .confirming("name")
            .forGrantees();

    private LiteTopicPage() {}

    static String link(String group) {
        return Links.group(group) + "/lite";
    }

    static Page of(WebRequest request) {
        String group = request.path("group");
        Page page = new Page(Section.GROUPS, text(group))
                .add(new Block.Search("search", List.of(Field.line("name", "lite.name", "")), request.query()));
        request.query()
                .optional("name")
                .ifPresent(name -> describe(page, group, request.admin().describeLiteTopic(group, name)));
        return page;
    }

    private static void describe(Page page, String group, LiteTopicDescription lite) {
        Table subscribers = new Table("subscribers", "lite.subscribers", "lite.noSubscribers", "col.id");
        lite.subscribers().forEach(member -> subscribers.row(text(member)));
        page.offer(RESET.button("group", group, "name", lite.name()));
        page.add(Block.Facts.tiles()
                        .and("col.partition", text(lite.partition().partition()))
                        .and("col.offset", count(lite.offset()))
                        .and("col.endOffset", count(lite.endOffset()))
                        .and("nav.messages", count(lite.messages()))
                        .and("col.lag", count(lite.lag()))
                        .and("lite.outstanding", count(lite.outstanding())))
                .add(subscribers);
    }

    private static Outcome reset(WebRequest request, Params form) {
        String group = form.text("group");
        String name = form.text("name");
        GroupOps.resetLite(
                request.admin(), group, name, Position.parseLite(form.text("to"), Inputs.times(request), "'%s'"));
        return new Outcome(label("done.reset"), Links.with(link(group), "name", name));
    }
}
