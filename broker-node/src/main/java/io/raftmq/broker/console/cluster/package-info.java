/** The overview, and the pages of nodes and clients. */
@NullMarked
package io.raftmq.broker.console.cluster;

import org.jspecify.annotations.NullMarked;
