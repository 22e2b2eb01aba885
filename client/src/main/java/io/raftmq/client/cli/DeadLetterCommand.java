package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.DeadLetterPage;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.Losses;
import io.raftmq.client.ops.MessageOps;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.ops.json.MessageJson;
import io.raftmq.client.ops.json.ResultJson;
import io.raftmq.client.ops.search.IdResolver;
import io.raftmq.client.wire.text.Counts;
import io.raftmq.client.wire.text.Times;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Dead letter queues. */
@Command(
        name = "dlq",
        description = "Shows, exports, resends and deletes a consumer group's dead letters.",
        footer = {
            "",
            "Examples:",
            "  raftmq dlq list billing --key order-17",
            "  raftmq dlq show billing 1f3a-2-40017",
            "  raftmq dlq export billing > billing.jsonl",
            "  raftmq dlq resend billing --from 2026-01-31T12:00:00Z",
            "  raftmq dlq delete billing --all"
        })
final class DeadLetterCommand {
    private static final int EXPORT_PAGE = 5_000;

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
                    int max)
            throws IOException {
        try (RaftMqClient client = root.connect()) {
            Admin admin = client.admin();
            DeadLetterFilter selected = filter(group, which);
            warnOfDenied(admin, group, selected.topic());
            DeadLetterPage page = admin.deadLetters(group, selected, null, max);
            warnOfPending(page);
            Table table =
                    new Table("ID", "TOPIC", "REASON", "ATTEMPTS", "FIRST FAILURE", "LAST FAILURE", "KEYS", "NOTE");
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
            }
            String more = page.next() == null ? "" : "\n... and more; see --max";
            root.print(Shown.of(table + more, MessageJson.DEAD_LETTER.jsonArray(page.letters())));
            if (page.unreadable() > 0) {
                throw new IOException("the list leaves out " + Counts.of(page.unreadable(), "dead letter")
                        + " whose key or tag is in a damaged archived object; see raftmq doctor");
            }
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
        MessageId messageId = letterId(group, id);
        try (RaftMqClient client = root.connect()) {
            Optional<DeadLetter> found = MessageOps.deadLetter(client.admin(), group, topic, messageId);
            if (found.isEmpty()) {
                warnOfDenied(client.admin(), group, topic);
                root.print(Shown.of("group " + group + " has no dead letter for message " + id, List.of()));
                return ExitCodes.FAILED;
            }
            DeadLetter letter = found.get();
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
            root.print(Shown.of(
                    message == null ? text : text + "\n\n" + message.bodyAsString(),
                    MessageJson.DEAD_LETTER.json(letter)));
            if (message == null) {
                warnOfDamage(letter);
                return ExitCodes.FAILED;
            }
        }
        return ExitCodes.OK;
    }

    @Command(description = "Prints dead letters and their messages, one JSON object per line. They stay in the queue.")
    int export(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @ArgGroup(validate = false) @Nullable Which which)
            throws IOException {
        DeadLetterFilter selected = filter(group, which);
        try (RaftMqClient client = root.connect()) {
            warnOfDenied(client.admin(), group, selected.topic());
            // Not root.text(), which would hide a full disk.
            Writer out = new OutputStreamWriter(root.bytes(), StandardCharsets.UTF_8);
            DeadLetterPage.Position next = null;
            long unreadable = 0;
            do {
                DeadLetterPage page = client.admin().deadLetters(group, selected, next, EXPORT_PAGE);
                if (next == null) {
                    warnOfPending(page);
                }
                for (DeadLetter letter : page.letters()) {
                    if (letter.message() == null) {
                        unreadable++;
                        warnOfDamage(letter);
                    } else {
                        out.write(Json.text(MessageJson.EXPORTED_DEAD_LETTER.json(letter)) + "\n");
                    }
                }
                out.flush();
                unreadable += page.unreadable();
                next = page.next();
            } while (next != null);
            if (unreadable > 0) {
                throw new IOException(
                        "the export lacks " + Counts.of(unreadable, "dead letter") + "; see raftmq doctor");
            }
        }
        return ExitCodes.OK;
    }

    @Command(description = "Redelivers dead letters to their group, with the attempt count reset.")
    int resend(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @ArgGroup(validate = false) @Nullable Which which,
            @Option(names = "--all", description = "Select all dead letters; required if no filter option is given")
                    boolean all) {
        DeadLetterFilter selected = selection(group, which, all);
        return root.show(admin -> {
            warnOfDenied(admin, group, selected.topic());
            long resent = admin.resendDeadLetters(group, selected);
            return Shown.of("resent " + resent, ResultJson.RESENT.json(resent));
        });
    }

    @Command(description = "Deletes dead letters.")
    int delete(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @ArgGroup(validate = false) @Nullable Which which,
            @Option(names = "--all", description = "Select all dead letters; required if no filter option is given")
                    boolean all,
            @Mixin DeletionOptions options)
            throws IOException {
        DeadLetterFilter selected = selection(group, which, all);
        if (which != null && which.until != null) {
            Times.requireNoMonths(which.until);
        }
        String question = "Delete " + (selected.equals(DeadLetterFilter.all()) ? "all" : "the selected")
                + " dead letters of group " + group + "?";
        return options.delete(
                root, admin -> Losses.ofDeletingLetters(admin, group, List.of(selected)), question, admin -> {
                    warnOfDenied(admin, group, selected.topic());
                    long deleted = admin.deleteDeadLetters(group, selected);
                    return Shown.of("deleted " + deleted, ResultJson.DELETED_COUNT.json(deleted));
                });
    }

    private void warnOfDamage(DeadLetter letter) {
        root.warn("the message at offset " + letter.messageId().offset() + " of " + letter.topic() + "/"
                + letter.messageId().partition() + " is in a damaged archived object");
    }

    private void warnOfPending(DeadLetterPage page) {
        if (page.pending() > 0) {
            root.warn(page.pending() + " recent dead letters are left out: the broker is still registering them");
        }
    }

    private void warnOfDenied(Admin admin, String group, @Nullable String onlyTopic) {
        List<String> denied =
                onlyTopic == null && admin instanceof ClusterAdmin cluster ? cluster.deniedTopics(group) : List.of();
        if (!denied.isEmpty()) {
            root.warn("dead letters in the group's former topics " + denied
                    + " are left out: this user may not receive from them");
        }
    }

    private DeadLetterFilter selection(String group, @Nullable Which which, boolean all) {
        DeadLetterFilter selected = filter(group, which);
        if (!MessageOps.isExplicit(selected, all)) {
            throw new IllegalArgumentException(
                    "select dead letters with a filter option such as --id or --key, or use --all");
        }
        return selected;
    }

    private DeadLetterFilter filter(String group, @Nullable Which which) {
        return which == null
                ? DeadLetterFilter.all()
                : new DeadLetterFilter(
                        which.topic,
                        which.id == null ? null : letterId(group, which.id),
                        which.key,
                        which.tag,
                        which.from == null ? null : Positions.time(root, which.from),
                        which.until == null ? null : Positions.time(root, which.until));
    }

    private MessageId letterId(String group, String id) {
        if (!IdResolver.needsSearch(id)) {
            return MessageId.parse(id);
        }
        try (RaftMqClient client = root.connect()) {
            return IdResolver.resolveLetter(client.admin(), group, id);
        }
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
