/** Promotion of a standby site: its running nodes pause, carry out a recovery without the other site, and start again. */
@NullMarked
package io.raftmq.broker.tool.promotion;

import org.jspecify.annotations.NullMarked;
