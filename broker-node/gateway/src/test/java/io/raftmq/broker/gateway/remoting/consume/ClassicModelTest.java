package io.raftmq.broker.gateway.remoting.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftmq.broker.gateway.remoting.consume.ClassicModel.Event;
import io.raftmq.broker.gateway.remoting.consume.ModelConsumer.Kind;
import io.raftmq.broker.gateway.remoting.consume.ModelGateway.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Random histories of {@link ClassicModel}. A failure shows a shortened history, with the state after each event. */
class ClassicModelTest {
    private static final long SEED = Long.getLong("chaos.seed", 1);
    private static final int HISTORIES = Integer.getInteger("classic.histories", 500);

    @ParameterizedTest
    @EnumSource(Kind.class)
    void noWantedMessageIsSkippedAndEveryConsumerSettles(Kind kind) {
        seeds(HISTORIES).forEach(seed -> assertHolds(kind, ClassicModel.history(seed)));
    }

    @ParameterizedTest
    @EnumSource(names = {"PUSH", "ORDERLY", "LITE_PULL"})
    void canariesComeAndGoWithoutLoss(Kind kind) {
        seeds(HISTORIES / 5).forEach(seed -> assertHolds(kind, ClassicModel.historyWithCanaries(seed)));
    }

    @ParameterizedTest
    @EnumSource(names = {"PUSH", "ORDERLY", "LITE_PULL"})
    void deploysRepeatNothingCommittedAndKeysEndAtTheirNewestMessage(Kind kind) {
        seeds(HISTORIES / 5).forEach(seed -> assertHolds(kind, ClassicModel.historyOfDeploys(seed)));
    }

    /** Half of the histories are the same in every run, and the others are new with each seed. */
    private static LongStream seeds(int count) {
        return LongStream.concat(LongStream.range(0, count / 2), new SplittableRandom(SEED).longs(count - count / 2));
    }

    /** Shortened histories that once failed. */
    @ParameterizedTest
    @CsvSource({
        "PUSH, PRODUCE 1 69; CHANGE_FILTER 0 11; WORK 0 11; RECOVER 2 65",
        "ORDERLY, PRODUCE 2 95; WORK 0 229; CHANGE_FILTER 0 240; RECOVER 1 5; PRODUCE 2 80",
        "LITE_PULL, PRODUCE 0 235; REBALANCE 0 236; PULL 0 3; CHANGE_FILTER 2 174; PULL 0 3; WAIT 1 41",
        "PUSH, WORK 0 12; PRODUCE 2 27; PULL 0 138; RECOVER 1 178; CHANGE_FILTER 0 221; PULL 0 178; WORK 1 221; HEARTBEAT 1 22;"
                + " PRODUCE 1 6; WORK 0 237; PULL 1 105; CHANGE_FILTER 0 98; CHANGE_FILTER 1 194; REBALANCE 1 102; CHANGE_FILTER 1 10",
        "ORDERLY, CHANGE_FILTER 0 229; WORK 1 19; CHANGE_FILTER 2 242; RESTART_GATEWAY 0 180; PRODUCE 0 169; WORK 0 131;"
                + " RECREATE 2 74; PULL 1 188; CHANGE_FILTER 1 198; PRODUCE 1 55; COMMIT 0 169",
        "PUSH, REBALANCE 0 45; CHANGE_FILTER 0 248; PRODUCE 0 58; PULL 0 161; CHANGE_LEADER 1 121",
        "LITE_PULL, WORK 0 94; PRODUCE 1 78; CHANGE_FILTER 0 116; PULL 0 33; CHANGE_FILTER 0 230; CHANGE_LEADER 1 204",
        "LITE_PULL, PRODUCE 0 222; REASSIGN 1 122; WORK 1 92; REASSIGN 0 69; REBALANCE 0 245; RECREATE 0 210; PULL 1 165",
        "PUSH, PRODUCE 1 145; CHANGE_FILTER 1 202; WORK 1 30; CHANGE_FILTER 1 197; RECOVER 2 241; COMMIT 1 178",
        "ORDERLY, PRODUCE 1 69; CHANGE_FILTER 0 11; WORK 0 11; RECOVER 2 2; CHANGE_FILTER 0 11; COMMIT 0 0",
        "PUSH, WORK 0 0; DEPLOY 1 1; PULL 0 0; DEPLOY 1 0; FORGET_DEPARTED 0 0; WORK 0 0; DEPLOY 1 1; PRODUCE 0 9; PULL 0 0;"
                + " DEPLOY 1 0; FORGET_DEPARTED 0 0; WAIT 0 3; COMMIT 0 0",
        "LITE_PULL, PRODUCE 1 214; DEPLOY 1 202; REBALANCE 1 176; PULL 1 254; RECOVER 0 181",
        "PUSH, DEPLOY 0 217; PRODUCE 0 112; WORK 1 217; DEPLOY 0 6; PULL 1 16; WORK 0 135; REBALANCE 1 108",
        "LITE_PULL, PRODUCE 0 58; DEPLOY 1 186; DEPLOY 1 61; REBALANCE 0 224; PULL 0 125; WORK 0 117; DEPLOY 1 162",
        "LITE_PULL, DEPLOY 1 26; PRODUCE 0 73; WORK 1 49; WORK 0 246; WORK 1 230; REASSIGN 1 63; DEPLOY 1 67",
        "PUSH, DEPLOY 0 25; TOGGLE_PROPERTY 2 97; REBALANCE 0 166; DEPLOY 0 143; FORGET_DEPARTED 2 131; DEPLOY 0 230;"
                + " TOGGLE_PROPERTY 2 124",
        "BROADCAST, PRODUCE 1 230; WORK 1 228; RECOVER 1 143; PRODUCE 1 145; RECOVER 1 120",
        "BROADCAST, WORK 0 226; PRODUCE 2 80; PRODUCE 2 14; PULL 0 3; RECOVER 0 61"
    })
    void aKnownHistoryHolds(Kind kind, String events) {
        assertHolds(kind, parse(events));
    }

    @Test
    void aCanaryDoesNotOvertakeWhatAnOrderlyStableMemberHasFetched() {
        List<Event> history =
                parse("PRODUCE 0 149; REBALANCE 0 0; PULL 0 0; DEPLOY 1 1; REBALANCE 0 0; WORK 1 7; CONSUME 0 0");

        assertThat(violation(Kind.ORDERLY, Fault.HANDOVER_NOT_AWAITED, history, null))
                .contains("a key ends at");
        assertHolds(Kind.ORDERLY, history);
    }

    private static List<Event> parse(String events) {
        return Stream.of(events.split("; "))
                .map(event -> event.split(" "))
                .map(words -> new Event(
                        ClassicModel.Action.valueOf(words[0]), Integer.parseInt(words[1]), Integer.parseInt(words[2])))
                .toList();
    }

    /** The seeds are fixed, since not every set of histories meets every fault. */
    @ParameterizedTest
    @CsvSource({
        "COMMITS_OVERRIDE_RESETS, ORDERLY, has passed",
        "MOVES_NOT_REPORTED, LITE_PULL, has passed",
        "CACHE_NOT_ASKED, LITE_PULL, has passed",
        "CACHE_NOT_ASKED, BROADCAST, never gets",
        "RECREATION_NOT_REPORTED, PUSH, has passed",
        "BROADCASTERS_NOT_RECORDED, BROADCAST, never gets",
        "OTHER_FILTERS_NOT_REPORTED, PUSH, has passed",
        "OWN_OFFSETS_NOT_REPORTED, BROADCAST, never gets",
        "CANARIES_NOT_IN_ID, PUSH, has passed",
        "UNMATCHED_NOT_PASSED, PUSH, offset stays",
        "UNMATCHED_NOT_PASSED, LITE_PULL, offset stays",
        "FINISHED_NOT_SKIPPED, PUSH, repeats the committed",
        "SEEKS_ONLY_ADVANCE, LITE_PULL, leaves the offset",
        "SEND_BACKS_NOT_RECORDED, PUSH, has passed",
        "MOVES_FOREVER, LITE_PULL, does not settle",
        "ALWAYS_SPLIT, PUSH, without a cause"
    })
    void aPlantedFaultIsFound(Fault fault, Kind kind, String symptom) {
        Optional<List<Event>> found = LongStream.range(0, 500)
                .mapToObj(seed -> switch (fault) {
                    case CANARIES_NOT_IN_ID, UNMATCHED_NOT_PASSED -> ClassicModel.historyWithCanaries(seed);
                    case FINISHED_NOT_SKIPPED -> ClassicModel.historyOfDeploys(seed);
                    default -> ClassicModel.history(seed);
                })
                .filter(history -> violation(kind, fault, history, null).contains(symptom))
                .findFirst();

        assertThat(found).isPresent();
        assertHolds(kind, found.get());
    }

    private static void assertHolds(Kind kind, List<Event> history) {
        if (fails(kind, history)) {
            StringBuilder trace = new StringBuilder();
            String violation = violation(kind, Fault.NONE, shortened(kind, history), trace);
            throw new AssertionError(kind + ", seed " + SEED + ": " + violation + "\n" + trace);
        }
    }

    static List<Event> shortened(Kind kind, List<Event> history) {
        List<Event> shortest = history;
        for (int length : new int[] {16, 4, 1, 2, 1}) {
            for (int from = shortest.size() - length; from >= 0; from -= length) {
                List<Event> shorter = new ArrayList<>(shortest);
                shorter.subList(from, from + length).clear();
                shortest = fails(kind, shorter) ? shorter : shortest;
            }
        }
        return shortest;
    }

    static boolean fails(Kind kind, List<Event> history) {
        return !violation(kind, Fault.NONE, history, null).isEmpty();
    }

    /** Empty if there is none. */
    static String violation(Kind kind, Fault fault, List<Event> history, @Nullable StringBuilder trace) {
        Throwable thrown = catchThrowable(() -> new ClassicModel(kind, fault, trace).run(history));
        return thrown == null ? "" : thrown.toString();
    }
}
