package peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs workloads in rotation, a short turn each, so that ratios between them hold while the machine's speed drifts. The
 * warm-up is the same rotation, at least once through. Every turn has its own clients, and writes one JSON line.
 *
 * <pre>run.sh raftmq mode=turns workloads=bulk,keyed warmSecs=30 rounds=3 turnSecs=2 out=FILE</pre>
 *
 * Options: workloads= (see {@link Rows}), backlog=, warmSecs=, warmOut=FILE, rounds=, turnSecs=; large=KEY=VALUE (the client option for
 * large batches: bulk workloads run again with it, as PEER-large); single=KEY=VALUE (the client option for sends that
 * must not wait for a batch); gate=FILE (created before each round and after the last; the run pauses until it is deleted).
 * With next=FILE the caller chooses the turns: the run pauses at the gate before each, and then reads "ROW ROUND SECONDS" from that file.
 */
final class Turns {
    private static final List<String> BULK = List.of("bulk", "keyed", "both");
    private static final List<String> SINGLE = List.of("producers", "paced");

    /** A failure can take a minute, so a row is given up after this many in succession. */
    private static final int MAX_FAILURES = 2;

    private final Map<List<String>, Integer> failures = new HashMap<>();

    private Turns() {}

    /** Returns 1 if a recorded turn failed, else 0. Bench's options must be those of {@code words}. */
    static int run(List<String> words) throws Exception {
        return Bench.opt.containsKey("next") ? new Turns().follow(words) : new Turns().rotate(words, plan(words));
    }

    /** Runs until the process is ended. */
    private int follow(List<String> words) throws Exception {
        String gate = Bench.opt.get("gate"), warmOut = "out=" + Bench.s("warmOut", "/dev/null");
        Path next = Path.of(Bench.opt.get("next"));
        List<String> common = Bench.opt.containsKey("single") ? with(words, Bench.opt.get("single")) : words;
        while (true) {
            waitAt(gate);
            String[] order = Files.readString(next).strip().split(" ");
            List<String> turn = with(common, "secs=" + order[2]);
            turn.addAll(Rows.options(order[0]));
            if (order[1].equals("0")) {
                turn.addAll(List.of(warmOut, "leadInSecs=0"));
                if (turn.contains(Rows.PACED)) {
                    // The JIT counts calls. Two threads take the same code paths as a paced stream, and far more often.
                    turn.addAll(List.of("rate=0", "threads=2"));
                }
            }
            take(turn, "round=" + order[1]);
        }
    }

    private int rotate(List<String> words, List<List<String>> turns) throws Exception {
        int rounds = Bench.i("rounds", 3), warmSeconds = Bench.i("warmSecs", 30);
        String gate = Bench.s("gate", ""), warmOut = "out=" + Bench.s("warmOut", "/dev/null");
        // A new RocketMQ refuses sends until its replicas are in sync. That wait is not part of the warm-up time.
        Bench.measure(with(words, "mode=ready", "round=0", warmOut));
        Bench.Length warmUp = Bench.forSeconds(warmSeconds);
        int minTurns = warmSeconds == 0 ? 0 : turns.size();
        for (int n = 0; (n < minTurns || warmUp.takes(n, System.nanoTime())) && !turns.stream().allMatch(this::givenUp); n++) {
            take(turns.get(n % turns.size()), "round=0", warmOut);
        }
        // A row that failed on a cold cluster gets one more attempt.
        failures.replaceAll((turn, count) -> Math.min(count, MAX_FAILURES - 1));
        int status = 0;
        for (int round = 1; round <= rounds; round++) {
            waitAt(gate);
            for (List<String> turn : turns) {
                status |= take(turn, "round=" + round);
            }
        }
        waitAt(gate);
        return status;
    }

    private int take(List<String> turn, String... more) throws Exception {
        if (givenUp(turn)) {
            Bench.options(with(turn, more).toArray(String[]::new));
            Bench.res.put("failed", "skipped after repeated failures");
            Bench.report();
            return 1;
        }
        int status = Bench.measure(with(turn, more));
        failures.put(turn, status == 0 ? 0 : failures.getOrDefault(turn, 0) + 1);
        return status;
    }

    private boolean givenUp(List<String> turn) {
        return failures.getOrDefault(turn, 0) >= MAX_FAILURES;
    }

    private static List<List<String>> plan(List<String> words) {
        List<List<String>> turns = new ArrayList<>();
        for (String name : Bench.s("workloads", "bulk,keyed,both,producers,paced").split(",")) {
            List<String> turn = with(words, "upSecs=0", "secs=" + Bench.i("turnSecs", 2), "inflight=" + Bench.i("inflight", 4096));
            turn.addAll(Rows.options(name));
            if (SINGLE.contains(name) && Bench.opt.containsKey("single")) {
                turn.add(Bench.opt.get("single"));
            }
            if (name.equals("reader") && Bench.opt.containsKey("large")) {
                turn.add(Bench.opt.get("large")); // so that all readers get batches of the same size
            }
            turns.add(turn);
            if (BULK.contains(name) && Bench.opt.containsKey("large")) {
                turns.add(with(turn, Bench.opt.get("large"), "peer=" + Bench.s("peer", "") + "-large"));
            }
        }
        return turns;
    }

    static List<String> with(List<String> words, String... more) {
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
            Thread.sleep(100);
        }
    }
}
