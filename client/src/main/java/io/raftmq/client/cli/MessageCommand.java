package io.raftmq.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.Filter;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageTrace;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.MessageOps;
import io.raftmq.client.ops.json.MessageJson;
import io.raftmq.client.ops.json.PrettyJson;
import io.raftmq.client.ops.json.ResultJson;
import io.raftmq.client.wire.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Single messages. */
@Command(
        name = "message",
        subcommands = SearchCommand.class,
        description = "Looks up, traces and redelivers stored messages.",
        footer = {
            "",
            "Examples:",
            "  raftmq message get 1f3a-2-40017",
            "  raftmq message get 1f3a-2-40017 --body > body.bin",
            "  raftmq message get orders --partition 2 --offset 40017",
            "  raftmq message query orders --key order-17",
            "  raftmq message trace 1f3a-2-40017",
            "  raftmq message trace orders --unique-id payment-17",
            "  raftmq message redeliver 1f3a-2-40017 --group billing",
            "  raftmq message query orders --from 2026-01-31T12:00:00Z --filter 'sql: price > 100' --limit 20"
        })
final class MessageCommand {
    private static final int MOST_TRACED = 20;
    private static final int DEFAULT_LIMIT = 100;

    private final RootCommand root;

    MessageCommand(RootCommand root) {
        this.root = root;
    }

    @Command(
            description = "Shows a message by id, or by topic, partition and offset. Exits with status 1 if it is"
                    + " not found.")
    int get(
            @Parameters(paramLabel = "ID|TOPIC", description = "Message id, also of a RocketMQ client, or a topic name")
                    String idOrTopic,
            @Option(
                            names = {"-p", "--partition"},
                            paramLabel = "N",
                            description = "Partition; use with TOPIC and --offset")
                    @Nullable
                    Integer partition,
            @Option(names = "--offset", paramLabel = "N", description = "Offset; use with TOPIC and --partition")
                    @Nullable
                    Long offset,
            @Option(names = "--body", description = "Print only the body, byte for byte") boolean bodyOnly,
            @Option(names = "--pretty", description = "Indent a JSON body; its numbers and strings stay as they are")
                    boolean pretty)
            throws IOException {
        if (pretty && root.json() && !bodyOnly) {
            throw new IllegalArgumentException("--pretty cannot be used with --json");
        }
        MessagePlace place = MessagePlace.of(idOrTopic, partition, offset);
        try (RaftMqClient client = root.connect()) {
            MessageView message = place.message(client.admin()).orElseThrow(() -> MessageOps.missing(place));
            byte[] body = pretty ? PrettyJson.require(message.body()) : message.body();
            if (bodyOnly) {
                root.bytes().write(body);
            } else {
                root.print(shown(message, body));
            }
        }
        return ExitCodes.OK;
    }

    @Command(description = "Finds messages by key, unique id or time. Results are ordered by partition and offset.")
    int query(
            @Parameters(paramLabel = "TOPIC", description = "Topic name") String topic,
            @Option(names = "--key", paramLabel = "KEY", description = "Only messages with this key") @Nullable
                    String key,
            @Option(
                            names = "--unique-id",
                            paramLabel = "ID",
                            description = "Only messages with this producer-assigned unique id")
                    @Nullable
                    String uniqueId,
            @Option(
                            names = "--from",
                            paramLabel = "TIME",
                            description = "Stored at or after this time, e.g. 2026-01-31T12:00:00Z")
                    @Nullable
                    String from,
            @Option(names = "--to", paramLabel = "TIME", description = "Stored before this time") @Nullable String to,
            @Option(
                            names = {"-p", "--partition"},
                            paramLabel = "N",
                            description = "Only this partition; default: all")
                    @Nullable
                    Integer partition,
            @Option(
                            names = "--filter",
                            paramLabel = "FILTER",
                            description =
                                    "Tag filter ('a || b') or SQL filter ('sql: ...'); not with --key or --unique-id")
                    @Nullable
                    String filter,
            @Option(
                            names = {"-n", "--limit"},
                            paramLabel = "N",
                            description = "Maximum number of results; default 100")
                    @Nullable
                    Integer limit) {
        MessageQuery query = new MessageQuery(
                topic,
                partition == null ? -1 : partition,
                key,
                uniqueId,
                from == null ? null : Positions.time(root, from),
                to == null ? null : Positions.time(root, to),
                filter == null ? Filter.all() : new Filter(filter));
        root.warnOfFilter(query.filter().text());
        List<RaftMqException> skipped = new ArrayList<>();
        try (RaftMqClient client = root.connect();
                Stream<MessageView> found =
                        MessageOps.find(client.admin(), MessageOps.trimmed(client.admin(), query), skipped)) {
            int shown = 0;
            for (Iterator<MessageView> rest =
                            found.limit(limit == null ? DEFAULT_LIMIT : limit).iterator();
                    rest.hasNext();
                    shown++) {
                root.print(line(rest.next()));
            }
            if (limit == null && shown == DEFAULT_LIMIT) {
                root.warn("stopped after " + shown + " results, and there may be more; see --limit");
            }
        }
        return report(skipped);
    }

    private int report(List<RaftMqException> skipped) {
        skipped.forEach(damage -> root.warn("skipped some messages: " + damage.getMessage()));
        return skipped.isEmpty() ? ExitCodes.OK : ExitCodes.FAILED;
    }

    @Command(
            description = {
                "Traces a message: where it is stored, its status in each consumer group, and its history.",
                "Select it by id (also of a delayed or half message), offset, unique id or key. Exits with"
                        + " status 1 if it is not found."
            })
    int trace(
            @Parameters(paramLabel = "ID|TOPIC", description = "Message id, also of a RocketMQ client, or a topic name")
                    String idOrTopic,
            @Option(
                            names = {"-p", "--partition"},
                            paramLabel = "N",
                            description = "Partition; use with TOPIC and --offset")
                    @Nullable
                    Integer partition,
            @Option(names = "--offset", paramLabel = "N", description = "Offset; use with TOPIC and --partition")
                    @Nullable
                    Long offset,
            @Option(
                            names = "--unique-id",
                            paramLabel = "ID",
                            description = "Producer-assigned unique id; use with TOPIC")
                    @Nullable
                    String uniqueId,
            @Option(
                            names = "--key",
                            paramLabel = "KEY",
                            description = "Message key; use with TOPIC; shows the first 20 matches")
                    @Nullable
                    String key) {
        try (RaftMqClient client = root.connect()) {
            List<MessageTrace> found = new ArrayList<>();
            List<RaftMqException> skipped = new ArrayList<>();
            if (uniqueId != null || key != null) {
                MessageQuery query = new MessageQuery(
                        idOrTopic, partition == null ? -1 : partition, key, uniqueId, null, null, Filter.all());
                try (Stream<MessageView> messages =
                        MessageOps.find(client.admin(), MessageOps.trimmed(client.admin(), query), skipped)) {
                    messages.limit(MOST_TRACED)
                            .forEach(message ->
                                    client.admin().trace(message.id()).ifPresent(found::add));
                }
            } else {
                MessagePlace.of(idOrTopic, partition, offset)
                        .trace(client.admin())
                        .ifPresent(found::add);
            }
            for (int i = 0; i < found.size(); i++) {
                root.print(TraceText.shown(found.get(i), i > 0));
            }
            if (found.isEmpty()) {
                root.warn("no such message was found");
            }
            boolean isKnown = found.stream().anyMatch(trace -> trace.state() != MessageTrace.State.UNKNOWN);
            int status = report(skipped);
            return isKnown ? status : ExitCodes.FAILED;
        }
    }

    @Command(description = "Redelivers one message to one group, with the attempt count reset.")
    int redeliver(
            @Parameters(paramLabel = "ID|TOPIC", description = "Message id, also of a RocketMQ client, or a topic name")
                    String idOrTopic,
            @Option(
                            names = {"-p", "--partition"},
                            paramLabel = "N",
                            description = "Partition; use with TOPIC and --offset")
                    @Nullable
                    Integer partition,
            @Option(names = "--offset", paramLabel = "N", description = "Offset; use with TOPIC and --partition")
                    @Nullable
                    Long offset,
            @Option(
                            names = {"-g", "--group"},
                            paramLabel = "GROUP",
                            required = true,
                            description = "Consumer group to redeliver to")
                    String group) {
        MessagePlace place = MessagePlace.of(idOrTopic, partition, offset);
        return root.show(admin -> {
            boolean offered = place.redeliver(admin, group);
            String said = offered
                    ? "message " + place + " will be redelivered to group " + group
                    : "message " + place + " is already pending delivery to group " + group + "; nothing was done";
            return Shown.of(said, ResultJson.OFFERED.json(offered));
        });
    }

    private static Shown line(MessageView message) {
        return Shown.of(summary(message), MessageJson.STORED.json(message));
    }

    static String summary(MessageView message) {
        return Printable.line(message.id() + "  " + message.storeTime() + "  tag "
                + (message.tag() == null ? "-" : message.tag()) + "  keys " + message.keys() + "  "
                + message.body().length + " bytes");
    }

    private static Shown shown(MessageView message, byte[] body) {
        String text = new Table("id", message.id().toString())
                .row("topic", message.topic())
                .row("partition", message.partition())
                .row("offset", message.offset())
                .row("tag", message.tag() == null ? "-" : message.tag())
                .row("keys", message.keys())
                .row("unique id", message.uniqueId() == null ? "-" : message.uniqueId())
                .row("properties", message.properties())
                .row("message group", message.messageGroup() == null ? "-" : message.messageGroup())
                .row("born", message.bornTime() + (message.bornHost() == null ? "" : " at " + message.bornHost()))
                .row("stored", message.storeTime())
                .row("body bytes", message.body().length)
                .toString();
        return Shown.of(text + "\n\n" + new String(body, UTF_8), MessageJson.STORED.json(message));
    }
}
