/**
 * {@code raftmq dump}: reads a stopped node's data directory without changing it. Each partition's state is copied to a temporary
 * table, the log entries behind it are replayed there, and the result is printed. Start at {@link io.raftmq.broker.tool.dump.DumpCommand}.
 */
@NullMarked
package io.raftmq.broker.tool.dump;

import org.jspecify.annotations.NullMarked;
