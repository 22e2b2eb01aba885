package io.raftmq.broker.web.console.messages;

import static io.raftmq.broker.web.console.view.Cell.bytes;
import static io.raftmq.broker.web.console.view.Cell.code;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.text;
import static io.raftmq.broker.web.console.view.Cell.time;

import io.raftmq.broker.monitor.stats.PartitionStats;
import io.raftmq.broker.monitor.stats.TopicStats;
import io.raftmq.broker.web.console.site.Inputs;
import io.raftmq.broker.web.console.site.ShellCommand;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Page;
import io.raftmq.broker.web.console.view.Section;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.Need;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.Filter;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.ops.search.SearchCriteria;
import io.raftmq.client.ops.search.SearchCursor;
import io.raftmq.client.ops.search.SearchProgress;
import io.raftmq.client.ops.search.SearchRun;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds messages by id, key, body, time, filter or offset, or shows a topic's newest ones. It leases nothing. */
public final class MessageSearch {
    private static final int MAX_RESULTS = 200;
    private static final int MAX_SUGGESTIONS = 1_000;

    private static final int TAIL_PARTITIONS = 16;
    private static final List<String> CRITERIA = List.of("id", "key", "body", "filter", "from", "to", "offset");

    private final Site site;

    private MessageSearch(Site site) {
        this.site = site;
    }

    public static void addTo(Site site) {
        site.page("/messages", Need.READ_BODIES, new MessageSearch(site)::page);
    }

    private Page page(WebRequest request) throws Exception {
        Params query = request.query();
        String topic = query.text("topic", "").strip();
        List<String> topics = request.may(Need.OBSERVE)
                ? site.snapshot().topics().stream().map(TopicStats::name).toList()
                : request.admin().listTopics();
        Page page = new Page(Section.MESSAGES, "messages.about")
                .offer(MessageActions.SEND.button("topic", topic), MessageActions.CANCEL_BY_KEY.button("topic", topic))
                .add(new Block.Search(
                        "search",
                        List.of(
                                Field.line("topic", "messages.topic", "")
                                        .suggesting(topics.stream()
                                                .limit(MAX_SUGGESTIONS)
                                                .toList()),
                                Field.line("key", "col.key", ""),
                                Field.line("id", "messages.id", "msgId, offsetMsgId, 1f3a-2-17"),
                                Field.line("body", "messages.body", ""),
                                Field.line("filter", "messages.filter", "sql: price > 100"),
                                Field.line("from", "col.from", "-1h"),
                                Field.line("to", "col.until", "2026-01-31 12:00"),
                                Field.line("partition", "col.partition", ""),
                                Field.line("offset", "messages.offset", "")),
                        query));
        try {
            if (CRITERIA.stream().anyMatch(name -> query.optional(name).isPresent())) {
                return search(page, request, topic);
            } else if (topic.isEmpty()) {
                Table choice = new Table("topics", "messages.choose", "topics.empty", "col.topic");
                topics.forEach(name ->
                        choice.row(text(name).to(Links.changed("/messages", query, Map.of("topic", name)))));
                return page.add(choice);
            }
            return tail(page, request, topic, query.integer("partition", 0, 9_999, -1));
        } catch (RaftMqException | IllegalArgumentException | HttpError e) {
            return page.add(new Block.Notice(Tone.BAD, text(HttpError.of(e).message()), Cell.NONE));
        }
    }

    /** One step. The script fetches the following ones and appends their rows, until a page is full. */
    private static Page search(Page page, WebRequest request, String topic) {
        Params query = request.query();
        SearchCriteria criteria = new SearchCriteria(
                topic.isEmpty() ? null : topic,
                Inputs.integer(query, "partition"),
                query.optional("id").orElse(null),
                query.optional("key").orElse(null),
                query.optional("body").orElse(null),
                query.optional("filter", Filter::new).orElse(Filter.all()),
                Inputs.instant(request, query, "from"),
                Inputs.instant(request, query, "to"),
                query.optional("offset").isEmpty() ? null : query.number("offset", 0, Long.MAX_VALUE));
        SearchCursor after = query.optional("after", SearchCursor::parse).orElse(null);
        int shown = query.integer("shown", 0, Table.PAGE_ROWS - 1, 0);
        int limit = after == null && criteria.offset() == null ? MAX_RESULTS : Table.PAGE_ROWS - shown;
        // Rows, not messages, so that large bodies are not all held at once.
        List<Cell[]> rows = new ArrayList<>();
        SearchProgress progress = new SearchRun(request.admin(), criteria, after)
                .step(match -> rows.add(row(match)), () -> rows.size() >= limit);
        Table results = table(
                "messages.results", progress.complete() && progress.found() == 0 ? "search.none" : "search.noneHere");
        rows.forEach(results::row);
        if (criteria.scans()) {
            results.footnotes.add(label("search.visibleOnly"));
        }
        SearchCursor next = progress.next();
        boolean running = next != null && shown + rows.size() < Table.PAGE_ROWS;
        String link = next == null
                ? ""
                : Links.changed(
                        "/messages",
                        query,
                        Map.of(
                                "after",
                                next.toString(),
                                "shown",
                                running ? Integer.toString(shown + rows.size()) : "",
                                "messages-page",
                                "",
                                "messages-q",
                                ""));
        ShellCommand command = new ShellCommand("message search").option("--partition", query.text("partition", ""));
        CRITERIA.forEach(name -> command.option("--" + name, query.text(name, "")));
        return page.add(new Block.Results(results, after == null && !running, progress, running, link))
                .add(new Block.Shell((topic.isEmpty() ? command : command.argument(topic)).toString()));
    }

    /** Shows the ends of the busiest partitions. */
    private Page tail(Page page, WebRequest request, String topic, int only) throws Exception {
        Optional<TopicStats> visible = request.admin().describeTopic(topic).isPresent()
                ? site.snapshot().topic(topic)
                : Optional.empty();
        List<PartitionStats> partitions =
                visible.orElseThrow(() -> HttpError.notFound("there is no topic " + topic)).partitions().stream()
                        .filter(partition -> only < 0 || partition.partition() == only)
                        .toList();
        page.live();
        if (partitions.stream().anyMatch(PartitionStats::isMissing)) {
            page.add(new Block.Notice(Tone.WARN, label("messages.incomplete"), Cell.NONE));
        }
        List<PartitionStats> filled = partitions.stream()
                .filter(partition -> partition.messages() > 0)
                .sorted(Comparator.comparingDouble(
                        partition -> -partition.rates().messagesIn()))
                .toList();
        if (filled.size() > TAIL_PARTITIONS) {
            page.add(new Block.Notice(Tone.INFO, label("messages.somePartitions", TAIL_PARTITIONS), Cell.NONE));
        }
        Table newest = table("messages.newest", "messages.empty");
        Tail.of(
                        request,
                        visible.orElseThrow().topic().uid(),
                        filled.stream().limit(TAIL_PARTITIONS).toList(),
                        MessageSearch::row)
                .forEach(newest::row);
        return page.add(newest);
    }

    private static Table table(String key, String emptyKey) {
        return new Table(
                "messages",
                key,
                emptyKey,
                "col.id",
                "col.topic",
                "col.stored",
                "col.tag",
                "col.keys",
                "col.body",
                "col.size");
    }

    private static Cell[] row(MessageView message) {
        return new Cell[] {
            code(message.id()).to(Links.message(message.id())),
            text(message.topic()).to(Links.topic(message.topic())),
            time(message.storeTime()),
            text(message.tag()),
            text(String.join(" ", message.keys())),
            Bodies.preview(message.body()),
            bytes(message.body().length)
        };
    }
}
