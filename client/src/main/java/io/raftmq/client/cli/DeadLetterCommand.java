package io.raftmq.client.cli;

import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.DeadLetterPage;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Dead letter queues. */
@Command(
        name = "dlq",
        description = "Shows, resends and deletes a consumer group's dead letters.",
        footer = {
            "",
            "Examples:",
            "  raftmq dlq list billing --key order-17",
            "  raftmq dlq show billing 1f3a-2-40017",
            "  raftmq dlq resend billing --from 2026-01-31T12:00:00Z",
            "  raftmq dlq delete billing --all"
        })
final class DeadLetterCommand {
    private final RootCommand root;

    DeadLetterCommand(RootCommand root) {
        this.root = root;
    }

    @Command(description = "Lists dead letters by partition, oldest first.")
    int list(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @ArgGroup(validate = false) @Nullable Which which,
            @Option(
                            names = {"-n", "--max", "--limit"},
                            paramLabel = "N",
                            defaultValue = "100",
                            description = "Maximum number to list; default 100")
                    int max) {
        try (RaftMqClient client = root.connect()) {
            DeadLetterPage page = client.admin().deadLetters(group, filter(which), null, max);
            Table table =
                    new Table("ID", "TOPIC", "REASON", "ATTEMPTS", "FIRST FAILURE", "LAST FAILURE", "KEYS", "NOTE");
            List<Object> rows = new ArrayList<>();
            for (DeadLetter letter : page.letters()) {
                MessageView message = letter.message();
                table.row(
                        letter.messageId(),
                        letter.topic(),
                        letter.reason(),
                        letter.attempts(),
                        letter.firstFailure(),
                        letter.lastFailure(),
                        message == null ? "-" : message.keys(),
                        letter.note());
                rows.add(json(letter));
            }
            String more = page.next() == null ? "" : "\n... and more; see --max";
            root.print(Shown.of(table + more, rows));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Shows a dead letter and its message. Exits with status 1 if it is not found.")
    int show(
            @Parameters(index = "0", paramLabel = "GROUP", description = "Consumer group") String group,
            @Parameters(index = "1", paramLabel = "ID", description = "Message id") String id,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "TOPIC",
                            description = "Only this topic; default: all topics the group subscribes to")
                    @Nullable
                    String topic) {
        DeadLetterFilter filter = DeadLetterFilter.all().withMessageId(MessageId.parse(id));
        try (RaftMqClient client = root.connect()) {
            List<DeadLetter> found = client.admin()
                    .deadLetters(group, topic == null ? filter : filter.withTopic(topic), null, 1)
                    .letters();
            if (found.isEmpty()) {
                root.print(Shown.of("group " + group + " has no dead letter for message " + id, List.of()));
                return ExitCodes.FAILED;
            }
            DeadLetter letter = found.get(0);
            MessageView message = letter.message();
            String text = new Table("id", letter.messageId().toString())
                    .row("topic", letter.topic())
                    .row("reason", letter.reason())
                    .row("attempts", letter.attempts())
                    .row("first failure", letter.firstFailure())
                    .row("last failure", letter.lastFailure())
                    .row("note", letter.note())
                    .row("tag", message == null || message.tag() == null ? "-" : message.tag())
                    .row("keys", message == null ? "-" : message.keys())
                    .row("properties", message == null ? "-" : message.properties())
                    .toString();
            root.print(Shown.of(message == null ? text : text + "\n\n" + message.bodyAsString(), json(letter)));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Redelivers dead letters to their group, with the attempt count reset.")
    int resend(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @ArgGroup(validate = false) @Nullable Which which,
            @Option(names = "--all", description = "Select all dead letters; required if no filter option is given")
                    boolean all) {
        DeadLetterFilter selected = selection(which, all);
        try (RaftMqClient client = root.connect()) {
            long resent = client.admin().resendDeadLetters(group, selected);
            root.print(Shown.of("resent " + resent, Json.map("resent", resent)));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Deletes dead letters.")
    int delete(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @ArgGroup(validate = false) @Nullable Which which,
            @Option(names = "--all", description = "Select all dead letters; required if no filter option is given")
                    boolean all,
            @Mixin Confirmation confirmation)
            throws IOException {
        DeadLetterFilter selected = selection(which, all);
        confirmation.ask(
                root,
                "Delete " + (selected.equals(DeadLetterFilter.all()) ? "all" : "the selected")
                        + " dead letters of group " + group + "?");
        try (RaftMqClient client = root.connect()) {
            long deleted = client.admin().deleteDeadLetters(group, selected);
            root.print(Shown.of("deleted " + deleted, Json.map("deleted", deleted)));
        }
        return ExitCodes.OK;
    }

    private DeadLetterFilter selection(@Nullable Which which, boolean all) {
        DeadLetterFilter selected = filter(which);
        if (!all && selected.equals(DeadLetterFilter.all())) {
            throw new IllegalArgumentException(
                    "select dead letters with a filter option such as --id or --key, or use --all");
        }
        return selected;
    }

    private DeadLetterFilter filter(@Nullable Which which) {
        return which == null
                ? DeadLetterFilter.all()
                : new DeadLetterFilter(
                        which.topic,
                        which.id == null ? null : MessageId.parse(which.id),
                        which.key,
                        which.tag,
                        which.from == null ? null : Positions.time(root, which.from),
                        which.until == null ? null : Positions.time(root, which.until));
    }

    static Map<String, ?> json(DeadLetter letter) {
        MessageView message = letter.message();
        return Json.map(
                "id",
                letter.messageId(),
                "topic",
                letter.topic(),
                "number",
                letter.number(),
                "reason",
                letter.reason(),
                "attempts",
                letter.attempts(),
                "firstFailure",
                letter.firstFailure(),
                "lastFailure",
                letter.lastFailure(),
                "note",
                letter.note(),
                "tag",
                message == null ? null : message.tag(),
                "keys",
                message == null ? List.of() : message.keys());
    }

    /** Which dead letters are meant. */
    static final class Which {
        @Option(
                names = {"-t", "--topic"},
                description = "Only this topic; default: all topics the group subscribes to")
        private @Nullable String topic;

        @Option(names = "--id", paramLabel = "ID", description = "Only the message with this id")
        private @Nullable String id;

        @Option(names = "--key", description = "Only messages with this key")
        private @Nullable String key;

        @Option(names = "--tag", description = "Only messages with this tag")
        private @Nullable String tag;

        @Option(
                names = "--from",
                paramLabel = "TIME",
                description = "Dead-lettered at or after this time, e.g. 2026-01-31T12:00:00Z")
        private @Nullable String from;

        @Option(names = "--until", paramLabel = "TIME", description = "Dead-lettered before this time")
        private @Nullable String until;
    }
}
