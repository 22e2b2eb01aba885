package peers;

import java.util.List;

/** The options of each row that {@link Turns} can run. lib/rows.sh says which clusters and clients run it. */
final class Rows {
    static final String PACED = "rate=200";

    private static final String PRODUCERS = "label=separate producers, one send in flight each";
    private static final String PUSH = "label=push consumption";
    private static final String CLASSIC = "label=rocketmq-client: ";
    private static final String GRPC = "label=rocketmq-client-java: ";

    private Rows() {}

    static List<String> options(String row) {
        int backlog = Bench.i("backlog", 50_000);
        List<String> classicBacklog = List.of("mode=drain", "keyed=1", "fill=" + backlog, "warmSecs=0", "turns=3");
        // A commit that is lost is repeated by a transaction check, up to a minute later.
        List<String> transactions = List.of("mode=flow", "keyed=1", "transactional=1", "maxSecs=75");
        List<String> spread = List.of("mode=topics"), live = Turns.with(spread, "pushGroups=1"), paced = Turns.with(live, PACED, "leadInSecs=3");
        List<String> scaling = Turns.with(paced, "topics=50", "temporary=1", "leadInSecs=6", "secs=15", "idleSecs=15");
        return switch (row) {
            case "spread" -> Turns.with(spread, "label=64 topics");
            case "live" -> Turns.with(live, "label=64 topics, a push group");
            case "live-paced" -> Turns.with(paced, "label=64 topics, a push group, 200 msg/s");
            case "idle" -> Turns.with(live, "label=64 topics, a push group, idle", "secs=0");
            case "hot" -> Turns.with(spread, "label=one topic", "topics=1");
            case "hot-keyed" -> Turns.with(spread, "label=one topic, queue chosen by key", "topics=1", "byKey=1");
            case "live-transactions" -> Turns.with(live, "label=64 topics, a push group, transactions", "transactional=1", "maxSecs=75");
            case "three-groups" -> Turns.with(spread, "label=64 topics, three push groups", "pushGroups=3");
            case "grpc-spread" -> Turns.with(spread, "label=gRPC client, 64 topics");
            case "native-spread" -> Turns.with(spread, "label=native client, 64 topics");
            case "native-live" -> Turns.with(live, "label=native client, 64 topics, a group");
            case "native-paced" -> Turns.with(paced, "label=native client, 64 topics, a group, 200 msg/s");
            case "few-queues" -> Turns.with(scaling, "label=50 queues, a push group, 200 msg/s", "parts=1");
            case "many-queues" -> Turns.with(scaling, "label=5,000 queues, a push group, 200 msg/s", "parts=100");
            case "rolling-restart" -> Turns.with(paced, "label=64 topics, a push group, 200 msg/s, rolling restart", "restart=1", "leadInSecs=10", "secs=20");
            case "node-kill" -> List.of("mode=failover", "label=a node is killed", "parts=24", "rate=200", "settle=0", "killAt=4", "secs=6",
                    "quietMs=200", "restart=1");
            case "bulk" -> List.of("mode=load", "label=bulk", "readBack=1");
            case "keyed" -> List.of("mode=load", "label=bulk with a tag and a key", "readBack=1", "keyed=1");
            case "both" -> List.of("mode=both", "label=producing and consuming at once");
            case "producers" -> List.of("mode=producers", PRODUCERS);
            case "sliced" -> List.of("mode=producers", PRODUCERS + ", with time slices", "timeSliceMs=200");
            case "paced" -> List.of("mode=paced", "label=latency at 1,000 a second", "rate=1000", "warmSecs=1");
            case "transactions" -> Turns.with(transactions, "label=transactions");
            case "reader" -> List.of("mode=beside", "label=a catch-up reader beside producers", "keep=1", "pairs=2", "count=" + 20 * backlog, "warmSecs=1");
            case "push" -> List.of("mode=consume", PUSH, "count=100000");
            case "queue-bound" -> List.of("mode=consume", PUSH + ", queue-bound with 100 message groups", "count=100000", "messageGroups=100", "queueBound=1");
            case "fifo" -> List.of("mode=consume", PUSH + ", FIFO with 100 message groups", "count=5000", "messageGroups=100");
            case "fifo-window" -> List.of("mode=consume", PUSH + ", FIFO with 100 message groups and an ack window", "count=20000", "messageGroups=100", "ackWindow=64");
            case "fifo-many" -> List.of("mode=consume", PUSH + ", FIFO with 20,000 message groups", "count=60000", "messageGroups=20000");
            case "idempotent" -> List.of("mode=consume", PUSH + ", idempotent listener", "count=3000", "idempotent=1");
            case "pipelined" -> List.of("mode=consume", PUSH + ", pipelined idempotent listener", "count=40000", "idempotent=1",
                    "pendingSuccesses=4096", "keptSecs=" + Bench.i("turnSecs", 2), "minSecs=" + 3 * Bench.i("turnSecs", 2));
            case "tier-off" -> List.of("mode=load", "label=bulk to an untiered topic", "readBack=1");
            case "tier-bulk" -> List.of("mode=load", "label=bulk to a tiered topic", "readBack=1", "tiered=1");
            case "tier-local" -> List.of("mode=first-read", "label=reading a local backlog", "count=" + 20 * backlog);
            case "tier-archive" -> List.of("mode=first-read", "label=reading an archived backlog", "count=" + 20 * backlog, "tiered=1");
            case "site-near" -> List.of("mode=load", "label=bulk, undelayed standby", "readBack=1", "link=near");
            case "site-far" -> List.of("mode=load", "label=bulk, standby 50 ms away", "readBack=1", "link=far");
            case "site-cut" -> List.of("mode=load", "label=bulk, standby cut off", "readBack=1", "link=cut");
            case "site-producers-near" -> List.of("mode=producers", "label=separate producers, undelayed standby", "link=near");
            case "site-producers-far" -> List.of("mode=producers", "label=separate producers, standby 50 ms away", "link=far");
            case "site-producers-cut" -> List.of("mode=producers", "label=separate producers, standby cut off", "link=cut");
            case "entries" -> List.of("mode=producers", "label=batching of separate producers");
            case "classic-entries" -> List.of("mode=flow", CLASSIC + "batching", "keyed=1", "readBack=1");
            case "classic-sends" -> List.of("mode=flow", CLASSIC + "plain sends", "keyed=1", "readBack=1");
            case "classic-transactions" -> Turns.with(transactions, CLASSIC + "transactions");
            case "classic-timed" -> List.of("mode=flow", CLASSIC + "timed messages", "keyed=1", "delayMs=1000");
            case "classic-push" -> Turns.with(classicBacklog, CLASSIC + "concurrent consumption");
            case "classic-orderly" -> Turns.with(classicBacklog, CLASSIC + "orderly consumption", "orderly=1");
            case "classic-retries" -> Turns.with(classicBacklog, CLASSIC + "consumption with 10 % retries", "retryEvery=10", "turns=1");
            case "grpc-transactions" -> Turns.with(transactions, GRPC + "transactions");
            case "grpc-push" -> List.of("mode=drain", GRPC + "push consumption with a listener of 10 ms", "keyed=1", "fill=" + backlog / 5,
                    "warmSecs=0", "turns=1", "listenerMs=10");
            default -> throw new IllegalArgumentException("unknown workload " + row);
        };
    }
}
