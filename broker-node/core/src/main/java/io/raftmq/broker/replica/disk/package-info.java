/** What a node does when disks run short: handover, paused followers, early deletion by majority, and refusal of sends. */
@NullMarked
package io.raftmq.broker.replica.disk;

import org.jspecify.annotations.NullMarked;
