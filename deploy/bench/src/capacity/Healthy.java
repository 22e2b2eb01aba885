package capacity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Compares traffic on the loaded partition with the same traffic on a new one, in turns of alternating order. */
final class Healthy {
    private static final int ROUND = 2_000;
    private static final long TURN_NANOS = 1_000_000_000;
    private static final byte[] BODY = new byte[128];

    private final Load load;
    private long sent;

    /** Messages per second over all turns, and the lowest and highest ratio within a pair of turns. */
    record Rates(double loaded, double control, double lowest, double highest) {
        void print(String title) {
            CapacityBench.print(
                    "  %-16s %.2f of the control (%,.0f and %,.0f messages a second; pairs from %.2f to %.2f)",
                    title, loaded / control, loaded, control, lowest, highest);
        }
    }

    private record Turn(long messages, long nanos) {
        Turn plus(Turn other) {
            return new Turn(messages + other.messages, nanos + other.nanos);
        }

        double rate() {
            return messages * 1e9 / nanos;
        }
    }

    Healthy(Load load) {
        this.load = load;
    }

    /** @param round is repeated during a turn, and returns its number of messages */
    static Rates compare(Session loaded, Session control, int pairs, ToLongFunction<Session> round) {
        turn(control, round); // warm-up
        turn(loaded, round);
        Turn allLoaded = new Turn(0, 0);
        Turn allControl = new Turn(0, 0);
        List<Double> ratios = new ArrayList<>();
        for (int pair = 0; pair < pairs; pair++) {
            Map<Session, Turn> turns = new HashMap<>();
            for (Session each : pair % 2 == 0 ? List.of(loaded, control) : List.of(control, loaded)) {
                turns.put(each, turn(each, round));
            }
            allLoaded = allLoaded.plus(turns.get(loaded));
            allControl = allControl.plus(turns.get(control));
            ratios.add(turns.get(loaded).rate() / turns.get(control).rate());
        }
        return new Rates(allLoaded.rate(), allControl.rate(), Collections.min(ratios), Collections.max(ratios));
    }

    /** Sends, receives and acknowledges so many messages. */
    void round(Session session, int count) {
        session.send(sent, sent + count, number -> load.healthy(session.message().body(BODY), number));
        sent += count;
        session.consume(count);
    }

    long round(Session session) {
        round(session, ROUND);
        return ROUND;
    }

    private static Turn turn(Session session, ToLongFunction<Session> round) {
        long start = System.nanoTime();
        long messages = 0;
        while (System.nanoTime() - start < TURN_NANOS) {
            messages += round.applyAsLong(session);
        }
        return new Turn(messages, System.nanoTime() - start);
    }
}
