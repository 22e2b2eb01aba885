/** The node's side of backup and restore: reading a replica, and writing one. A node never connects to a backup store. */
@NullMarked
package io.raftmq.broker.request.backup;

import org.jspecify.annotations.NullMarked;
