package io.raftmq.broker.admin;

import io.raftmq.broker.metrics.ClaimCounters;
import io.raftmq.broker.metrics.FilterCounters;
import io.raftmq.broker.metrics.RetryCounters;
import io.raftmq.broker.metrics.StoryCounters;
import io.raftmq.broker.metrics.TransactionCounters;

/** The metrics of transactions, retries, filters, claims and traces. */
final class FeatureMetrics {
    private FeatureMetrics() {}

    static void register(Meters meters, NodeView node) {
        transactions(meters, node);
        retries(meters, node);
        filters(meters, node.counters().filters());
        claims(meters, node.counters().claims());
        traces(meters, node.counters().stories());
    }

    private static void transactions(Meters meters, NodeView node) {
        TransactionCounters counters = node.counters().transactions();
        Meters feature = meters.within("transactions.", "");
        feature.count("begun", "Half messages stored", counters::begun);
        feature.count("committed", "End-transaction requests that resulted in a commit", counters::committed);
        feature.count("rolledback", "End-transaction requests that resulted in a rollback", counters::rolledBack);
        feature.count("expired", "Transactions rolled back because they were not resolved in time", counters::expired);
        feature.count("checks", "Transaction checks sent to producers", counters::asked);
        feature.count("refused", "End-transaction requests that were rejected", counters::refused);
        meters.gauge("transactions.open", "Unresolved transactions, in partitions this node leads", () -> open(node));
    }

    private static double open(NodeView node) {
        return node.partitions().all().stream()
                .filter(partition -> partition.status().leads())
                .mapToLong(partition -> partition.status().openTransactions())
                .sum();
    }

    private static void retries(Meters meters, NodeView node) {
        RetryCounters counters = node.counters().retries();
        Meters feature = meters.within("", Meters.LED_HERE);
        feature.count("retry.failed", "Delivery attempts that a consumer reported as failed", counters::failed);
        feature.count("retry.timed.out", "Delivery attempts whose lease expired", counters::timedOut);
        feature.count("retry.kept", "Outstanding messages kept beyond their retention", counters::kept);
        feature.count("dead.letters.buried", "Messages dead-lettered", counters::buried);
        feature.count("dead.letters.resent", "Dead letters resent", counters::resent);
        feature.count("dead.letters.deleted", "Dead letters deleted", counters::dropped);
        feature.count("dead.letters.expired", "Dead letters expired by retention", counters::expired);
        meters.gauge(
                "dead.letters",
                "Dead letters in partitions this node leads, updated every second",
                () -> node.partitions().all().stream()
                        .mapToLong(partition -> partition.status().deadLetters())
                        .sum());
    }

    private static void filters(Meters meters, FilterCounters filters) {
        Meters feature = meters.within("filter.", "");
        feature.count("examined", "Messages evaluated by a filter", filters::examined);
        feature.count("passed", "Messages that matched a filter", filters::passed);
        feature.count(
                "skipped.unread",
                "Messages skipped without a read, using their batch's tag summary",
                filters::skippedUnread);
        feature.count("unreadable", "Batches that a filter could not decode", filters::unreadable);
        feature.count("nanos", "Nanoseconds spent reading and evaluating messages for filters", filters::nanos);
    }

    private static void claims(Meters meters, ClaimCounters claims) {
        Meters feature = meters.within("claims.", Meters.LED_HERE);
        feature.count("granted", "Claims granted", claims::grants);
        feature.count(
                "in.progress", "Claim requests refused because another consumer holds the claim", claims::inProgress);
        feature.count("already.done", "Claim requests for keys that were already processed", claims::alreadyDone);
        feature.count("renewed", "Claims renewed", claims::renewals);
        feature.count("succeeded", "Claims recorded as succeeded", claims::successes);
        feature.count("released", "Claims released", claims::releases);
        feature.count("lost", "Requests from holders that had lost their claim", claims::losses);
    }

    private static void traces(Meters meters, StoryCounters stories) {
        Meters feature = meters.within("", Meters.LED_HERE);
        feature.count("stories.told", "Message trace requests", stories::stories);
        feature.count("redelivered", "Messages redelivered on demand", stories::redeliveries);
        feature.count("redeliveries.refused", "Redeliveries refused", stories::refusals);
    }
}
