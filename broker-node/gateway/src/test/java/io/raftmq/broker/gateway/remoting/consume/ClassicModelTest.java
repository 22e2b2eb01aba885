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
        "LITE_PULL, PRODUCE 1 246; WORK 0 75; RECONNECT 0 1; RECREATE 0 124; SEEK 0 55; PRODUCE 1 184; PERSIST 0 1; DELIVER_COMMITS 0 0",
        "LITE_PULL, PRODUCE 1 246; WORK 0 75; RECONNECT 0 1; RESET 0 0; SEEK 0 1; PERSIST 0 1; DELIVER_COMMITS 0 0",
        "LITE_PULL, WORK 0 142; PRODUCE 0 183; CHANGE_FILTER 0 21; PRODUCE 0 239; PRODUCE 0 230; PULL 0 233; SEEK 0 94;"
                + " SEEK 0 137; CHANGE_FILTER 0 117; PULL 0 218; PERSIST 0 63; CHANGE_FILTER 0 85",
        "LITE_PULL, PRODUCE 1 172; PRODUCE 0 72; CHANGE_FILTER 1 134; PRODUCE 2 14; PRODUCE 0 122; WORK 1 106;"
                + " CHANGE_FILTER 1 146; SEEK 1 221; PERSIST 1 154; DELIVER_COMMITS 1 60",
        "LITE_PULL, DEPLOY 2 194; REASSIGN 1 192; PRODUCE 1 164; WORK 2 141; WORK 1 246; WORK 1 147; WAIT 0 194; REASSIGN 2 119;"
                + " DEPLOY 2 231",
        "LITE_PULL, DEPLOY 2 153; WORK 2 144; PRODUCE 1 110; WORK 0 111; DEPLOY 0 218; WORK 1 174; SEEK 2 58",
        "LITE_PULL, RESTART_GATEWAY 0 242; PRODUCE 0 241; WORK 0 88; REASSIGN 1 25; REBALANCE 1 145; RECREATE 1 119; PULL 0 153;"
                + " PRODUCE 1 150; PULL 1 185; COMMIT 0 21",
        "LITE_PULL, WORK 0 31; PRODUCE 0 134; PRODUCE 2 198; PRODUCE 0 26; SEEK 0 44; SEEK 0 187; RESET 1 122; PERSIST 0 133;"
                + " PULL 0 162; COMMIT 0 200",
        "LITE_PULL, PRODUCE 1 249; WORK 0 56; PRODUCE 2 160; PRODUCE 0 81; PRODUCE 1 71; CHANGE_FILTER 1 87; PRODUCE 1 227;"
                + " CHANGE_FILTER 0 170; WORK 0 86; CHANGE_FILTER 1 122; CHANGE_FILTER 0 132; PULL 0 141; CONSUME 0 173; RESET 0 133;"
                + " PULL 0 120; PERSIST 0 249; COMMIT 0 26",
        "LITE_PULL, REASSIGN 2 86; PRODUCE 0 4; PRODUCE 1 255; PRODUCE 2 45; PRODUCE 0 31; PRODUCE 0 212; RESET 2 87;"
                + " PRODUCE 1 8; REBALANCE 2 202; PRODUCE 0 22; RESET 0 216; PRODUCE 2 187; REASSIGN 0 160; PULL 2 252; SEEK 2 177;"
                + " WORK 2 151",
        "LITE_PULL, WORK 0 142; REASSIGN 1 204; CHANGE_CHANNEL 1 213; PRODUCE 1 69; CHANGE_LEADER 1 69; WORK 1 246;"
                + " RECOVER 1 158; PRODUCE 1 214; PULL 0 195; COMMIT 1 0",
        "LITE_PULL, CHANGE_FILTER 1 247; RESTART_GATEWAY 1 163; PRODUCE 2 214; WORK 0 121; CHANGE_FILTER 1 158; REASSIGN 2 162;"
                + " RECREATE 1 18; REBALANCE 2 48; PULL 0 223; PRODUCE 0 38; PULL 2 94; COMMIT 0 20",
        "LITE_PULL, PRODUCE 1 214; WORK 0 183; RECREATE 2 159; PRODUCE 0 65; PULL 0 207; RECREATE 1 217; PULL 0 143;"
                + " COMMIT 0 192; WORK 0 96; PRODUCE 0 250; CONSUME 0 59; PULL 0 188; COMMIT 0 105",
        "LITE_PULL, DEPLOY 0 226; PRODUCE 1 84; DEPLOY 0 232; WORK 0 56; WORK 0 127; DEPLOY 0 29; WORK 1 142;"
                + " WORK 1 129",
        "LITE_PULL, WORK 0 97; CHANGE_FILTER 2 107; PULL 0 255; PRODUCE 0 254; CHANGE_FILTER 0 58;"
                + " RESTART_GATEWAY 0 179; SEEK 0 58; CHANGE_FILTER 0 113",
        "LITE_PULL, CHANGE_FILTER 1 94; REBALANCE 0 13; PULL 0 116; PRODUCE 0 212; CHANGE_FILTER 0 206;"
                + " RESTART_GATEWAY 1 129; SEEK 0 228; CHANGE_FILTER 0 165",
        "LITE_PULL, CHANGE_CHANNEL 0 237; RECREATE 1 118; WORK 0 222; PRODUCE 0 170; RESTART_GATEWAY 2 58;"
                + " WORK 0 64; CHANGE_FILTER 0 105; RECONNECT 0 84; SEEK 0 78; CHANGE_FILTER 0 10",
        "LITE_PULL, PRODUCE 2 111; REASSIGN 1 127; PRODUCE 1 68; WORK 1 68; PRODUCE 1 198;"
                + " CHANGE_FILTER 0 164; PRODUCE 1 213; RESET 0 191; WORK 1 197; REBALANCE 0 184; RECREATE 1 27;"
                + " COMMIT 0 238; WAIT 2 167; CHANGE_FILTER 0 0; PRODUCE 1 175; PULL 1 221; PRODUCE 2 151; COMMIT 1 156",
        "PUSH, PRODUCE 2 108; DEPLOY 2 225; WORK 0 60; DEPLOY 0 172; DEPLOY 2 231; REBALANCE 0 197;"
                + " REASSIGN 1 177; WAIT 1 63; REBALANCE 1 24; PULL 0 121",
        "LITE_PULL, REASSIGN 1 207; DEPLOY 2 246; WORK 1 170; REASSIGN 0 248; RESTART_GATEWAY 1 72;"
                + " PRODUCE 2 3; DEPLOY 0 55; WORK 0 14; DEPLOY 0 250; WORK 1 167",
        "ORDERLY, DEPLOY 2 29; PRODUCE 0 75; REBALANCE 0 168; PULL 0 158; PRODUCE 1 170; WORK 0 128; WORK 2 221;"
                + " DEPLOY 1 102; PULL 2 22; PULL 0 149; WORK 1 198",
        "ORDERLY, PRODUCE 0 10; WORK 0 218; REASSIGN 2 56; PRODUCE 0 51; PRODUCE 0 11; DEPLOY 1 249; PULL 0 155; PRODUCE 1 71;"
                + " CHANGE_LEADER 1 34; CONSUME 0 16; CONSUME 0 139; REBALANCE 0 247; PRODUCE 2 86; REBALANCE 2 63; PULL 2 204;"
                + " CONSUME 2 55; TRIM 1 164",
        "PUSH, PRODUCE 1 213; PRODUCE 1 137; TRIM 0 57; SEND_BACK 0 44; CHANGE_LEADER 1 87; PRODUCE 1 19; RECOVER 2 136",
        "BROADCAST, PRODUCE 1 230; WORK 1 228; RECOVER 1 143; PRODUCE 1 145; RECOVER 1 120",
        "BROADCAST, WORK 0 226; PRODUCE 2 80; PRODUCE 2 14; PULL 0 3; RECOVER 0 61"
    })
    void aKnownHistoryHolds(Kind kind, String events) {
        assertHolds(kind, parse(events));
    }

    /** A tool may seek, commit once and exit, so the commit cannot wait for further evidence. */
    @Test
    void aCommitOfTheSoughtOffsetCountsAtOnceAfterAReset() {
        StringBuilder trace = new StringBuilder();
        List<Event> history =
                parse("REASSIGN 2 0; PRODUCE 0 2; REBALANCE 2 0; RESET 0 0; PULL 2 0; RECONNECT 2 0; SEEK 2 4");

        assertThat(violation(Kind.LITE_PULL, Fault.NONE, history, trace)).isEmpty();
        assertThat(trace.toString().lines().toList().get(history.size() - 1)).contains("committed 2 ");
    }

    @Test
    void aCanaryDoesNotOvertakeWhatAnOrderlyStableMemberHasFetched() {
        List<Event> history =
                parse("PRODUCE 0 149; REBALANCE 0 0; PULL 0 0; DEPLOY 1 1; REBALANCE 0 0; WORK 1 7; CONSUME 0 0");

        assertThat(violation(Kind.ORDERLY, Fault.HANDOVER_NOT_AWAITED, history, null))
                .contains("a key ends at");
        assertHolds(Kind.ORDERLY, history);
    }

    @Test
    void aCanaryDoesNotWaitForMessagesThatARecoveryHasLost() {
        assertHolds(
                Kind.LITE_PULL,
                parse(
                        "WORK 0 27; PRODUCE 0 110; PRODUCE 0 186; PRODUCE 1 96; PRODUCE 1 104; PRODUCE 1 87; PRODUCE 0 221;"
                                + " USE_LAGGING_GATEWAY 0 198; PRODUCE 2 110; WORK 0 236; RECOVER 1 165; PRODUCE 0 61; DEPLOY 1 65;"
                                + " WORK 0 233"));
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
