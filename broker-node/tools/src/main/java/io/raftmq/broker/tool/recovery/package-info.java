/** Recovery from a lost majority: the plan, its execution on stopped nodes, and the fencing of lost nodes that return. */
@NullMarked
package io.raftmq.broker.tool.recovery;

import org.jspecify.annotations.NullMarked;
