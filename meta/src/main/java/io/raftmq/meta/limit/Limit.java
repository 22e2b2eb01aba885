package io.raftmq.meta.limit;

import java.util.Locale;

/** The limits that fill up. Each has two gauges, a {@code doctor} warning and a row in the manual's table of limits. */
public enum Limit {
    NODES("nodes", "Remove retired nodes with raftmq node remove, or start a second cluster."),
    TOPICS("topics", "Delete unused topics with raftmq topic delete."),
    PARTITIONS(
            "partitions",
            "Delete unused topics with raftmq topic delete, also the retry and dead-letter topics of retired groups."),
    TOPIC_PARTITIONS("partitions", "Use a second topic for further growth."),
    GROUPS("consumer groups", "Delete unused groups with raftmq group delete."),
    SUBSCRIPTION_SIZE(
            "characters of large subscriptions",
            "Subscribe to fewer topics, shorten filters, or delete unused groups with raftmq group delete."),
    USERS("users", "Delete unused users with raftmq user delete."),
    GRANTS("grants", "Replace names by prefixes, such as orders-*, with raftmq user alter."),
    QUOTAS("quotas", "Delete unused quotas with raftmq quota delete."),
    OVERRIDES("overrides of settings", "Remove overrides with raftmq config unset."),
    REPLICAS(
            "replicas",
            "Give the node more heap or a higher node.max-replicas, delete unused topics, or add a node and run raftmq cluster rebalance."),
    CONNECTIONS(
            "client connections",
            "Close unused clients, or raise net.max-connections with raftmq config set if heap and file descriptors allow."),
    ADDRESS_CONNECTIONS(
            "connections",
            "Close unused clients there. For a proxy or NAT, raise net.max-connections-per-address with raftmq config set."),
    REQUEST_MEMORY(
            "bytes of requests in flight",
            "If it lasts, look for a slow disk or replica, limit producers with raftmq quota set, or raise the heap and net.max-request-memory."),
    RESPONSE_MEMORY(
            "bytes of responses",
            "If it lasts, look for consumers that read slowly, or raise the heap, the direct memory and net.max-response-memory."),
    FORWARDED_POLLS("forwarded long polls", "Spread the consumers over more nodes."),
    ASSIGNMENT_POLLS(
            "members that wait for an assignment", "Run fewer queue-bound and exclusive consumers, or add nodes."),
    SCRUB_BYTES("bytes that a scrub can read in three days", "Raise scrub.rate with raftmq config set."),
    PARTITION_REQUESTS(
            "requests in flight",
            "If it lasts, look for a slow disk or replica, send larger batches, or raise partition.backlog.requests."),
    PARTITION_BYTES(
            "bytes of requests in flight",
            "If it lasts, look for a slow disk or replica, limit producers with raftmq quota set, or raise partition.backlog.bytes."),
    LONG_POLLS(
            "waiting long polls",
            "Run fewer idle consumers of the topic, or raise partition.parked-polls and restart the nodes."),
    TRANSACTIONS(
            "open transactions",
            "Find their producer group with raftmq transaction list. Run a producer that answers its checks, or use raftmq transaction resolve."),
    PRODUCERS(
            "producer sessions",
            "Reuse producers instead of creating one for each message or job. Idle sessions expire after a day."),
    PARTITION_GROUPS(
            "consumer groups",
            "Delete unused groups with raftmq group delete, or lift the limit with raftmq cluster alter --feature-level 4."),
    MEMBERS("members", "Run fewer consumers, with more threads each."),
    BROADCAST_MEMBERS("broadcast members", "Put further members into a second group."),
    MEMBER_OFFSETS(
            "offsets of broadcast members",
            "Reuse member ids across restarts, or put new members into a second group. Unused offsets expire after 7 days."),
    LITE_SUBSCRIPTIONS(
            "subscriptions to lite topics",
            "Unsubscribe from finished lite topics, or use a parent topic that was created with more partitions."),
    SUBSCRIPTIONS("subscribed topics", "Divide the topics among several groups."),
    FILTERS("filters", "Give consumers with different filters their own groups."),
    FILTER_COMBINATIONS("combinations of filters", "Give consumers with different filters their own groups."),
    OUTSTANDING_MESSAGES(
            "outstanding messages",
            "Acknowledge sooner, or receive fewer messages ahead. Look for stuck consumers with raftmq group describe."),
    OUTSTANDING_RUNS(
            "runs of outstanding messages",
            "Acknowledge sooner, or receive fewer messages ahead. Look for stuck consumers with raftmq group describe."),
    PARKED_MESSAGES(
            "messages or runs that wait for their FIFO message group",
            "Fix the consumer of the failing message, or lift the limit with raftmq cluster alter --feature-level 4."),
    CLASSIC_SUBSCRIPTIONS(
            "bytes of classic clients' subscriptions",
            "Shorten tag lists and SQL92 conditions, or run fewer classic clients. More nodes do not help, since clients register with each."),
    HTTP_REQUESTS(
            "HTTP requests in flight",
            "Spread HTTP clients over more nodes, or raise http.max-connections and restart the node."),
    HTTP_CONSUMERS(
            "HTTP consumers", "Send each worker to one node only, or raise http.max-connections and restart the node.");

    private final String unit;
    private final String advice;

    Limit(String unit, String advice) {
        this.unit = unit;
        this.advice = advice;
    }

    /** The value of the metrics' label, so renaming a constant breaks users' queries. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** What is counted, in the plural. */
    public String unit() {
        return unit;
    }

    public String advice() {
        return advice;
    }
}
