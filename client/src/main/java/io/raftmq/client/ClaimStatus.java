package io.raftmq.client;

/** The status of a key's claim. */
public enum ClaimStatus {
    /** The key is not being processed, and has no unexpired record of success. */
    FREE,
    /** The caller holds the claim. */
    GRANTED,
    /** Another holder is processing the key. */
    IN_PROGRESS,
    /** The key was processed successfully. */
    SUCCEEDED
}
