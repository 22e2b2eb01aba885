/** The node's log: its appender, filters, levels and file rotation. */
@NullMarked
package io.raftmq.broker.monitor.log;

import org.jspecify.annotations.NullMarked;
