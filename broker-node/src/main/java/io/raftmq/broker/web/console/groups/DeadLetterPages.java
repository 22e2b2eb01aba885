package io.raftmq.broker.web.console.groups;

import static io.raftmq.broker.web.console.view.Cell.checkbox;
import static io.raftmq.broker.web.console.view.Cell.code;
import static io.raftmq.broker.web.console.view.Cell.constant;
import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.text;
import static io.raftmq.broker.web.console.view.Cell.time;

import io.raftmq.broker.config.ChangedDefault;
import io.raftmq.broker.config.ReleaseDefaults;
import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.GroupProgress;
import io.raftmq.broker.monitor.stats.GroupStats;
import io.raftmq.broker.monitor.stats.PartitionStats;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Button;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Page;
import io.raftmq.broker.web.console.view.Permission;
import io.raftmq.broker.web.console.view.Section;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.broker.web.http.Csv;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.Need;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.broker.web.http.WebResponse;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.DeadLetterPage;
import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.wire.SystemTopic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Dead letters: counted by group, listed for one group, and exported. */
public final class DeadLetterPages {
    private static final int FEW_PARTITIONS = 8;
    private static final int EXPORT_ROWS = 10_000;
    private static final int EXPORT_CHARS = 16 << 20;

    private DeadLetterPages() {}

    public static void addTo(Site site, Supplier<ReleaseDefaults> defaults) {
        site.figures("/dead-letters", (request, cluster) -> summary(cluster));
        site.page("/dead-letters/{group}", Need.READ_BODIES, request -> list(request, site.snapshot()));
        site.download("/dead-letters/{group}/export", request -> export(request, defaults.get()));
    }

    static String link(GroupStats group) {
        return Links.deadLetters(group.name());
    }

    private static Page summary(ClusterStats cluster) {
        Table table =
                new Table("groups", "nav.groups", "dead.noGroups", "col.group", "nav.deadLetters", "col.retrying");
        cluster.groups().stream()
                .filter(group -> group.backlog().deadLetters() > 0)
                .forEach(group -> table.row(
                        text(group.name()).to(link(group)),
                        count(group.backlog().deadLetters()).alarming(),
                        count(group.backlog().retrying())));
        return new Page(Section.DEAD_LETTERS, "dead.about").add(table);
    }

    private static Page list(WebRequest request, ClusterStats cluster) {
        String group = request.path("group");
        Params query = request.query();
        Page page = new Page(Section.DEAD_LETTERS, text(group))
                .add(new Block.Search("search", DeadLetterActions.FILTERS, query));
        DeadLetterPage found;
        try {
            found = firstPage(request, cluster, position(query));
        } catch (RaftMqException | IllegalArgumentException | HttpError e) {
            boolean onlyCopies = e instanceof RaftMqException failed && failed.code() == FailureCode.FEATURE_LEVEL;
            return page.add(new Block.Notice(
                    Tone.BAD, text(HttpError.of(e).message()), onlyCopies ? copies(group) : Cell.NONE));
        }
        if (found.unreadable() > 0) {
            page.add(new Block.Notice(Tone.BAD, label("dead.unreadable", count(found.unreadable())), Cell.NONE));
        }
        if (found.pending() > 0) {
            page.add(new Block.Notice(Tone.WARN, label("dead.pending", count(found.pending())), copies(group)));
        } else if (cluster.topic(SystemTopic.DEAD.of(group)).isPresent()) {
            page.add(new Block.Notice(Tone.INFO, label("dead.copies"), copies(group)));
        }
        Table table = new Table(
                "letters",
                "nav.deadLetters",
                "dead.empty",
                "",
                "col.id",
                "col.topic",
                "dead.failed",
                "dead.reason",
                "dead.attempts",
                "col.keys",
                "dead.note");
        for (DeadLetter letter : found.letters()) {
            MessageView message = letter.message();
            table.row(
                    checkbox(letter.messageId()),
                    code(letter.messageId()).to(Links.message(letter.messageId())),
                    text(letter.topic()),
                    time(letter.lastFailure()),
                    constant(letter.reason()).asBadge(Tone.BAD),
                    count(letter.attempts()),
                    text(message == null ? "" : String.join(" ", message.keys())),
                    text(letter.note()));
        }
        if (!table.isEmpty()) {
            Object[] selection = Stream.concat(
                            Stream.of("group", group),
                            DeadLetterActions.FILTERS.stream()
                                    .flatMap(field -> Stream.of(field.name(), field.valueIn(query))))
                    .toArray();
            table.offer(
                    DeadLetterActions.RESEND.button(selection),
                    DeadLetterActions.DELETE.button(selection),
                    Button.link(
                            "export",
                            "dead.export",
                            Links.changed(Links.deadLetters(group) + "/export", query, Map.of()),
                            Permission.READ_BODIES));
        }
        DeadLetterPage.Position next = found.next();
        if (next != null) {
            String after = next.number() + "," + next.partition().partition() + ","
                    + next.partition().topic();
            table.offer(Button.link(
                    "next",
                    "table.next",
                    Links.changed(Links.deadLetters(group), query, Map.of("after", after)),
                    Permission.READ_BODIES));
        }
        return page.add(table);
    }

    private static Cell copies(String group) {
        String topic = SystemTopic.DEAD.of(group);
        return code(topic).to(Links.with("/messages", "topic", topic));
    }

    /** In large topics it asks only the partitions that had dead letters in the snapshot. */
    private static DeadLetterPage firstPage(
            WebRequest request, ClusterStats cluster, DeadLetterPage.@Nullable Position after) {
        String group = request.path("group");
        DeadLetterFilter filter = DeadLetterActions.filter(request, request.query());
        List<PartitionStats> all = cluster.group(group).stream()
                .flatMap(found -> found.topics().stream())
                .filter(each -> filter.topic() == null || each.topic().equals(filter.topic()))
                .flatMap(each -> cluster.topic(each.topic()).stream())
                .flatMap(topic -> topic.partitions().stream())
                .toList();
        if (all.size() <= FEW_PARTITIONS || !request.may(Need.OBSERVE)) {
            return request.admin().deadLetters(group, filter, after, Table.PAGE_ROWS);
        }
        List<TopicPartition> asked = new ArrayList<>();
        for (PartitionStats partition : all) {
            TopicPartition where = new TopicPartition(partition.topic(), partition.partition());
            GroupProgress progress = partition.groups().get(group);
            if (partition.isMissing()
                    || (progress != null && progress.backlog().deadLetters() > 0)
                    || (after != null && after.partition().equals(where))) {
                asked.add(where);
            }
        }
        return request.admin().deadLetters(group, asked, filter, after, Table.PAGE_ROWS);
    }

    private static DeadLetterPage.@Nullable Position position(Params query) {
        return query.optional("after", after -> {
                    String[] parts = after.split(",", 3);
                    if (parts.length != 3) {
                        throw new IllegalArgumentException("it is not from a link of this page");
                    }
                    return new DeadLetterPage.Position(
                            new TopicPartition(parts[2], Integer.parseInt(parts[1])), Long.parseLong(parts[0]));
                })
                .orElse(null);
    }

    /** Refuses a selection that is too large, since a file that is cut short would look complete. */
    private static WebResponse export(WebRequest request, ReleaseDefaults defaults) {
        String group = request.path("group");
        DeadLetterFilter filter = DeadLetterActions.filter(request, request.query());
        String start = defaults.keepsFormer(ChangedDefault.CSV_BYTE_ORDER_MARK, group) ? "" : Csv.START;
        StringBuilder csv = new StringBuilder(start
                + Csv.row(List.of(
                        "id",
                        "topic",
                        "reason",
                        "attempts",
                        "firstFailure",
                        "lastFailure",
                        "note",
                        "tag",
                        "keys",
                        "bodyBase64",
                        "properties")));
        DeadLetterPage.Position next = null;
        int rows = 0;
        do {
            DeadLetterPage page = request.admin().deadLetters(group, filter, next, Table.PAGE_ROWS);
            if (next == null && page.pending() > 0) {
                throw new RaftMqException(
                        FailureCode.BUSY,
                        true,
                        false,
                        page.pending() + " dead letters are still being registered; retry later");
            }
            for (DeadLetter letter : page.letters()) {
                Optional<MessageView> message = Optional.ofNullable(letter.message());
                csv.append(Csv.row(List.of(
                        letter.messageId().toString(),
                        letter.topic(),
                        letter.reason().name(),
                        Integer.toString(letter.attempts()),
                        letter.firstFailure().toString(),
                        letter.lastFailure().toString(),
                        letter.note(),
                        message.map(MessageView::tag).orElse(""),
                        message.map(found -> String.join(" ", found.keys())).orElse(""),
                        message.map(found -> Base64.getEncoder().encodeToString(found.body()))
                                .orElse("(in a damaged archived object)"),
                        message.map(found -> Csv.json(found.properties())).orElse(""))));
                if (++rows > EXPORT_ROWS || csv.length() > EXPORT_CHARS) {
                    throw HttpError.badRequest(
                            "an export holds at most 10,000 dead letters and 16 MiB; narrow it by topic or time");
                }
            }
            if (page.unreadable() > 0) {
                throw new RaftMqException(
                        FailureCode.DAMAGED_DATA,
                        false,
                        false,
                        "some keys and tags are in a damaged archived object; export without a key or tag, or use raftmq dlq export");
            }
            next = page.next();
        } while (next != null);
        return WebResponse.download(group + "-dead-letters.csv", csv.toString().getBytes(StandardCharsets.UTF_8));
    }
}
