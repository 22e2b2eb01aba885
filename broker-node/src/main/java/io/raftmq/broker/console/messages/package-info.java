/** Searching, tracing and sending messages; timers and open transactions. */
@NullMarked
package io.raftmq.broker.console.messages;

import org.jspecify.annotations.NullMarked;
