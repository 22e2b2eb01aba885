/** Searching, tracing and sending messages; timers and open transactions. */
@NullMarked
package io.raftmq.broker.web.console.messages;

import org.jspecify.annotations.NullMarked;
