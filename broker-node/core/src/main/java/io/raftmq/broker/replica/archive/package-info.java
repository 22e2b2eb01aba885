/** Access to the store for tiered storage, and the cache of what was read from it. */
@NullMarked
package io.raftmq.broker.replica.archive;

import org.jspecify.annotations.NullMarked;
