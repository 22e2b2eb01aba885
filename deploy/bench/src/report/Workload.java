package peers;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The measurements that have this label. */
record Workload(String label) {
    static final String RAFTMQ = "raftmq";
    static final List<String> KAFKA = List.of("kafka", "kafka-large");
    static final List<String> ROCKETMQ = List.of("rocketmq", "rocketmq-large", "rocketmq-sync", "rocketmq-sync-large");
    static final List<String> PEERS = Stream.concat(KAFKA.stream(), ROCKETMQ.stream()).toList();

    // The suite "workloads"; src/core/Turns.java gives the labels.
    static final Workload BULK = new Workload("bulk");
    static final Workload KEYED = new Workload("bulk with a tag and a key");
    static final Workload BOTH = new Workload("producing and consuming at once");
    static final Workload PRODUCERS = new Workload("separate producers, one send in flight each");
    static final Workload PACED = new Workload("latency at 1,000 a second");
    static final Workload PUSH = new Workload("push consumption");
    static final Workload IDEMPOTENT = new Workload("push consumption, idempotent listener");
    static final Workload FIFO = new Workload("push consumption, FIFO with 100 message groups");

    Reading of(String broker, String figure) {
        return round -> values(round, broker, figure).findFirst().orElse(Double.NaN);
    }

    Reading ours(String figure) {
        return of(RAFTMQ, figure);
    }

    Reading overMostOf(List<String> others, String figure) {
        return ours(figure).over(round -> values(round, others, figure).max().orElse(Double.NaN));
    }

    Reading overLeastOf(List<String> others, String figure) {
        return ours(figure).over(round -> values(round, others, figure).min().orElse(Double.NaN));
    }

    private DoubleStream values(List<JsonNode> round, List<String> others, String figure) {
        return others.stream().flatMapToDouble(broker -> values(round, broker, figure));
    }

    /** Empty for a broker that did not take part. NaN for one that failed, because it may have been the best. */
    private DoubleStream values(List<JsonNode> round, String broker, String figure) {
        double[] values = Goals.runsOf(broker, round)
                .filter(run -> !Goals.failed(run) && run.path("label").asText().equals(label) && run.has(figure))
                .mapToDouble(run -> run.path(figure).asDouble())
                .toArray();
        boolean missing = values.length == 0 && Goals.runsOf(broker, round).anyMatch(Goals::failed);
        return missing ? DoubleStream.of(Double.NaN) : DoubleStream.of(values);
    }
}
