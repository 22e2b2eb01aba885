/** The requests of mqadmin and the RocketMQ dashboard. */
@NullMarked
package io.raftmq.broker.gateway.remoting.admin;

import org.jspecify.annotations.NullMarked;
