/** Passes the retries and dead letters of a group between classic consumers, which keep copies in topics, and all others. */
@NullMarked
package io.raftmq.broker.takeover;

import org.jspecify.annotations.NullMarked;
