/** {@code raftmq migrate}: a client of both a RocketMQ cluster and a RaftMQ cluster. No node runs this code. */
@NullMarked
package io.raftmq.broker.tool.migrate;

import org.jspecify.annotations.NullMarked;
