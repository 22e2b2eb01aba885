package io.raftmq.broker.request.routing;

import java.util.Arrays;

/**
 * Spreads the long polls for one other node over links. A node stops reading a connection at its {@code net.max-in-flight}, so
 * further links are opened when the first ones are full. Thread-safe.
 */
final class PollLinks {
    static final int MAX_POLLS = 64_000;
    private static final int POLLS_PER_LINK = 1_000;
    private static final int FIRST_LINKS = 8;

    private final int[] polls = new int[MAX_POLLS / POLLS_PER_LINK];
    private int turn;

    /** The link for another poll, counted from 0; -1 if all are full. */
    synchronized int take() {
        turn = (turn + 1) % FIRST_LINKS;
        for (int i = 0; i < polls.length; i++) {
            int link = i < FIRST_LINKS ? (turn + i) % FIRST_LINKS : i;
            if (polls[link] < POLLS_PER_LINK) {
                polls[link]++;
                return link;
            }
        }
        return -1;
    }

    synchronized void release(int link) {
        polls[link]--;
    }

    synchronized int used() {
        return Arrays.stream(polls).sum();
    }
}
