package io.raftmq.client;

/**
 * What happens when a majority of a partition's replicas is short of disk space, and deleting what every group has consumed is not
 * enough. A topic without a retention time is never deleted from early, whatever its policy.
 */
public enum DiskFullPolicy {
    /** As the cluster's setting {@code disk.full.policy} says. */
    DEFAULT,
    /** The oldest messages are deleted, consumed or not. */
    DELETE,
    /** Unconsumed messages are kept. Once the disks are full, sends fail with {@link FailureCode#DISK_FULL}. */
    REFUSE
}
