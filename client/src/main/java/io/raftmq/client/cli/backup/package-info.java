/** What {@code raftmq backup} and {@code raftmq restore} do: the stores, the format, and the transfers. All of it blocks. */
@NullMarked
package io.raftmq.client.cli.backup;

import org.jspecify.annotations.NullMarked;
