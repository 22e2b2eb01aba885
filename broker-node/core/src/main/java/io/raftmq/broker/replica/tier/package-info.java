/** Background work of tiered storage: uploads chunks, and deletes those that are no longer needed. */
@NullMarked
package io.raftmq.broker.replica.tier;

import org.jspecify.annotations.NullMarked;
