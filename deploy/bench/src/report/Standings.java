package peers;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The summary of the suite "workloads": rates, ratios against each peer's best setting, and where a peer wins. */
final class Standings {
    static final List<String> METHOD = List.of(
            "-large: the same cluster, with client batches of about 500 KiB as RaftMQ's (Kafka's default: 16 KiB; RocketMQ's: 32 messages)",
            "each RocketMQ cluster in controller mode runs alone, so ratios against it compare measurements taken minutes apart");

    private static final String RATE = "msgPerS";
    private static final List<Workload> WORKLOADS = Workload.SUMMARY;

    private record Figure(String key, String title, boolean moreIsBetter) {}

    private static final List<Figure> COMPARED = List.of(
            new Figure(RATE, "messages a second", true),
            new Figure("sentPerS", "sends a second", true),
            new Figure("firstPassPerS", "first deliveries a second", true),
            new Figure("readPerS", "messages a second to the reader", true),
            new Figure("serverCpuSPerM", "server CPU seconds per million", false),
            new Figure("clientCpuSPerM", "client CPU seconds per million", false),
            new Figure("sendP50ms", "until acknowledged, p50 ms", false),
            new Figure("sendP99ms", "until acknowledged, p99 ms", false),
            new Figure("e2eP50ms", "until received, p50 ms", false),
            new Figure("e2eP99ms", "until received, p99 ms", false));

    private final Collection<List<JsonNode>> rounds;

    private Standings(List<JsonNode> runs) {
        rounds = Reading.rounds(runs);
    }

    /** None if the suite did not run. */
    static List<Table> tables(List<JsonNode> runs) {
        Standings standings = new Standings(runs);
        List<String> brokers = Stream.concat(Stream.of(Workload.RAFTMQ, "baseline"), Workload.PEERS.stream())
                .filter(broker -> WORKLOADS.stream().anyMatch(workload -> standings.has(workload.of(broker, RATE))))
                .toList();
        if (brokers.isEmpty()) {
            return List.of();
        }
        List<Table> tables = new ArrayList<>(List.of(standings.rates(brokers)));
        if (brokers.contains(Workload.RAFTMQ) && brokers.size() > 1) {
            tables.add(standings.ratios());
        }
        if (brokers.contains(Workload.RAFTMQ) && brokers.stream().anyMatch(Workload.PEERS::contains)) {
            tables.add(standings.peerWins());
        }
        return tables;
    }

    private Table rates(List<String> brokers) {
        List<List<String>> rows = new ArrayList<>();
        for (Workload workload : WORKLOADS) {
            List<Reading> rates = brokers.stream().map(broker -> workload.of(broker, RATE)).toList();
            if (rates.stream().anyMatch(this::has)) {
                rows.add(row(workload.label(), rates.stream().map(rate -> has(rate) ? Spread.number(median(rate)) : "-")));
            }
        }
        return new Table("Messages a second, median of the rounds", row("workload", brokers.stream()), rows);
    }

    private Table ratios() {
        List<List<String>> rows = new ArrayList<>();
        for (Workload workload : WORKLOADS) {
            List<Reading> ratios = Stream.of(List.of("baseline"), Workload.KAFKA, Workload.ROCKETMQ)
                    .map(settings -> workload.overMostOf(settings, RATE))
                    .toList();
            if (ratios.stream().anyMatch(this::has)) {
                rows.add(row(workload.label(), ratios.stream().map(ratio -> has(ratio) ? ratio.across(rounds).text() : "-")));
            }
        }
        return new Table("RaftMQ's rate as a multiple of", List.of("workload", "the baseline's", "Kafka's best", "RocketMQ's best"), rows);
    }

    private Table peerWins() {
        List<List<String>> rows = new ArrayList<>();
        for (Workload workload : WORKLOADS) {
            for (Figure figure : COMPARED) {
                Reading ours = workload.ours(figure.key());
                Comparator<Reading> bestLast = Comparator.comparingDouble(reading -> (figure.moreIsBetter() ? 1 : -1) * median(reading));
                for (String peer : Workload.PEERS) {
                    Reading theirs = workload.of(peer, figure.key());
                    if (has(ours) && has(theirs) && bestLast.compare(theirs, ours) > 0) {
                        rows.add(List.of(workload.label(), figure.title(), peer, Spread.number(median(theirs)), Spread.number(median(ours))));
                    }
                }
            }
        }
        if (rows.isEmpty()) {
            rows.add(List.of("none", "", "", "", ""));
        }
        return new Table("Where a peer wins", List.of("workload", "figure", "peer", "its median", "RaftMQ's"), rows);
    }

    private boolean has(Reading reading) {
        return !reading.across(rounds).values().isEmpty();
    }

    private double median(Reading reading) {
        return reading.across(rounds).median();
    }

    private static List<String> row(String first, Stream<String> rest) {
        return Stream.concat(Stream.of(first), rest).toList();
    }
}
