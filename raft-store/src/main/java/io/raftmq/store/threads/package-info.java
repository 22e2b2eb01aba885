/** Periodic tasks and thread pools, for all server modules. */
@NullMarked
package io.raftmq.store.threads;

import org.jspecify.annotations.NullMarked;
