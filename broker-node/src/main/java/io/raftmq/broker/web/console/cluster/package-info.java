/** The overview, and the pages of nodes and clients. */
@NullMarked
package io.raftmq.broker.web.console.cluster;

import org.jspecify.annotations.NullMarked;
