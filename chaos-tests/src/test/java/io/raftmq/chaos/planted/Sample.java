package io.raftmq.chaos.planted;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The planted bugs and seeds of one run: every third bug, on one of its checker's seeds. The nine residues of {@code
 * chaos.seed} cover all pairs.
 *
 * @param all whether to run all bugs on all seeds
 */
record Sample(long seed, boolean all) {
    private static final int SHARES = 3;

    static Sample configured() {
        return new Sample(Long.getLong("chaos.seed", 1), Boolean.getBoolean("planted.all"));
    }

    List<PlantedBug> bugs() {
        return IntStream.range(0, PlantedBugs.ALL.size())
                .filter(i -> all || i % SHARES == Math.floorMod(seed, SHARES))
                .mapToObj(PlantedBugs.ALL::get)
                .toList();
    }

    List<Long> seeds(Hunt hunt) {
        return all ? hunt.seeds : List.of(hunt.seeds.get(Math.floorMod(seed / SHARES, hunt.seeds.size())));
    }
}
