package io.raftmq.broker.web.rest;

import io.raftmq.broker.web.http.HttpError;
import io.raftmq.client.MessageId;
import io.raftmq.client.OpenTransaction;
import io.raftmq.client.PendingTimer;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.cli.CliModels;
import io.raftmq.client.cli.support.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Messages that are not visible yet: timers and open transactions. */
final class PendingRoutes {

    private static final int MAX_TRANSACTIONS = 100_000;

    private PendingRoutes() {}

    static void addTo(Operations api) {
        api.observe(
                        "listTimers",
                        "/topics/{topic}/timers",
                        "Lists pending delayed messages by partition, earliest due first")
                .with("partition:int", "Only this partition")
                .returnsPage("Timer", PendingRoutes::timers);
        api.change("cancelTimer", "DELETE", "/timers/{id}", "Cancels a delayed message")
                .returns("cancelled", in -> {
                    if (!in.admin().cancelTimer(in.id())) {
                        throw HttpError.notFound(
                                "there is no timer " + in.id() + ": it was already delivered, or never existed");
                    }
                    return Json.map("cancelled", in.id());
                });
        api.observe(
                        "listTransactions",
                        "/topics/{topic}/transactions",
                        "Lists open transactions by partition, oldest first")
                .with("group", "Only this producer group")
                .returnsPage("Transaction", PendingRoutes::transactions);
        api.change(
                        "resolveTransaction",
                        "POST",
                        "/transactions/{id}/resolve",
                        "Commits or rolls back a transaction; this cannot be undone")
                .with("!decision", "`COMMIT` or `ROLLBACK`")
                .returns("id decision", in -> {
                    TransactionDecision decision =
                            switch (in.required("decision").toUpperCase(Locale.ROOT)) {
                                case "COMMIT" -> TransactionDecision.COMMIT;
                                case "ROLLBACK" -> TransactionDecision.ROLLBACK;
                                default -> throw Input.invalid("decision", "must be COMMIT or ROLLBACK");
                            };
                    in.admin().resolveTransaction(in.id(), decision);
                    return Json.map("id", in.id(), "decision", decision);
                });
    }

    private static Object timers(Input in) {
        PendingTimer after = Page.after(
                        in,
                        parts -> new PendingTimer(
                                MessageId.parse(parts.get(0)), in.topic(), Instant.parse(parts.get(1)), Instant.EPOCH))
                .orElse(null);
        int first = after == null ? 0 : after.messageId().partition();
        int limit = Page.limit(in);
        List<PendingTimer> found = new ArrayList<>();
        for (int partition : TopicRoutes.partitions(in, first)) {
            PendingTimer last = partition == first ? after : null;
            while (found.size() <= limit) {
                int wanted = Math.min(1_000, limit + 1 - found.size());
                List<PendingTimer> page = in.admin().timers(new TopicPartition(in.topic(), partition), last, wanted);
                found.addAll(page);
                if (page.size() < wanted) {
                    break;
                }
                last = page.get(wanted - 1);
            }
        }
        return Page.first(
                found, limit, timer -> Page.key(timer.messageId(), timer.deliverAt()), CliModels::timer, List.of());
    }

    /** The client lists only from the start, so this reads ever longer prefixes until one holds the page. */
    private static Object transactions(Input in) {
        String group = Objects.requireNonNullElse(in.text("group"), "");
        String after = Page.afterKey(in);
        int limit = Page.limit(in);
        for (int most = limit + 1; ; most = Math.min(MAX_TRANSACTIONS, most * 4)) {
            List<OpenTransaction> all = in.admin().openTransactions(in.topic(), group, most);
            List<OpenTransaction> rest =
                    all.stream().filter(each -> key(each).compareTo(after) > 0).toList();
            if (rest.size() > limit || all.size() < most) {
                return Page.first(rest, limit, PendingRoutes::key, CliModels::transaction, List.of());
            } else if (most == MAX_TRANSACTIONS) {
                throw Input.invalid(
                        "after", "is past the first " + MAX_TRANSACTIONS + " open transactions; select a 'group'");
            }
        }
    }

    private static String key(OpenTransaction transaction) {
        return Page.key(transaction.id().partition(), transaction.id().offset());
    }
}
