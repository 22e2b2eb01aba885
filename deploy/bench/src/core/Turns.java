package peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs workloads in rotation, a short turn each, so that ratios between them hold while the machine's speed drifts. The
 * warm-up is the same rotation, unrecorded. Every turn has its own topic and clients, and writes one JSON line.
 *
 * <pre>run.sh raftmq mode=turns workloads=bulk,keyed warmSecs=30 rounds=3 turnSecs=2 out=FILE</pre>
 *
 * Options: workloads= (see {@link #workload}), warmSecs=, rounds=, turnSecs=; large=KEY=VALUE (the client option for
 * large batches: bulk workloads run again with it, as PEER-large); single=KEY=VALUE (the client option for sends that
 * must not wait for a batch); gate=FILE (created before each round and after the last; the run pauses until it is deleted).
 */
final class Turns {
    private static final List<String> BULK = List.of("bulk", "keyed", "both");
    private static final List<String> SINGLE = List.of("producers", "paced");

    private Turns() {}

    private static List<String> workload(String name) {
        return switch (name) {
            case "bulk" -> List.of("mode=load", "label=bulk");
            case "keyed" -> List.of("mode=load", "label=bulk with a tag and a key", "keyed=1");
            case "both" -> List.of("mode=both", "label=producing and consuming at once");
            case "producers" -> List.of("mode=producers", "label=separate producers, one send in flight each");
            case "paced" -> List.of("mode=paced", "label=latency at 1,000 a second", "rate=1000", "warmSecs=1");
            case "push" -> List.of("mode=consume", "label=push consumption");
            case "idempotent" -> List.of("mode=consume", "label=push consumption, idempotent listener", "idempotent=1");
            case "fifo" -> List.of("mode=consume", "label=push consumption, FIFO with 100 message groups", "messageGroups=100");
            default -> throw new IllegalArgumentException("unknown workload " + name);
        };
    }

    /** Returns 1 if a recorded turn failed, else 0. Bench's options must be those of {@code words}. */
    static int run(List<String> words) throws Exception {
        List<List<String>> turns = plan(words);
        int rounds = Bench.i("rounds", 3);
        String gate = Bench.s("gate", "");
        Bench.Length warmUp = Bench.forSeconds(Bench.i("warmSecs", 30));
        for (int n = 0; warmUp.takes(n, System.nanoTime()); n++) {
            Bench.measure(with(turns.get(n % turns.size()), "round=0", "out=/dev/null"));
        }
        int status = 0;
        for (int round = 1; round <= rounds; round++) {
            waitAt(gate);
            for (List<String> turn : turns) {
                status |= Bench.measure(with(turn, "round=" + round));
            }
        }
        waitAt(gate);
        return status;
    }

    private static List<List<String>> plan(List<String> words) {
        List<List<String>> turns = new ArrayList<>();
        for (String name : Bench.s("workloads", "bulk,keyed,both,producers,paced").split(",")) {
            List<String> turn = with(words, "upSecs=0", "secs=" + Bench.i("turnSecs", 2), "inflight=" + Bench.i("inflight", 4096));
            turn.addAll(workload(name));
            if (SINGLE.contains(name) && Bench.opt.containsKey("single")) {
                turn.add(Bench.opt.get("single"));
            }
            turns.add(turn);
            if (BULK.contains(name) && Bench.opt.containsKey("large")) {
                turns.add(with(turn, Bench.opt.get("large"), "peer=" + Bench.s("peer", "") + "-large"));
            }
        }
        return turns;
    }

    private static List<String> with(List<String> words, String... more) {
        List<String> all = new ArrayList<>(words);
        all.addAll(List.of(more));
        return all;
    }

    private static void waitAt(String file) throws IOException, InterruptedException {
        if (file.isEmpty()) {
            return;
        }
        Path gate = Files.createFile(Path.of(file));
        while (Files.exists(gate)) {
            Thread.sleep(200);
        }
    }
}
