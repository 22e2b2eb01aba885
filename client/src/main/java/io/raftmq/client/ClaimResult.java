package io.raftmq.client;

import java.time.Duration;

/**
 * The result of claiming or looking up a key.
 *
 * @param token a fencing token, which is greater for each later claim of the key; 0 if the status is FREE. Pass it to
 *     downstream stores and have them reject tokens below the highest they have seen, so that a paused holder can do no
 *     harm
 * @param left the time until this status expires unless it is changed; zero if it is FREE
 */
public record ClaimResult(ClaimKey key, ClaimStatus status, long token, Duration left) {
    /** Returns whether the caller may process the key. */
    public boolean isGranted() {
        return status == ClaimStatus.GRANTED;
    }
}
