/** The gateway for RocketMQ's remoting protocol: its classic Java clients, Spring integrations and tools. */
@NullMarked
package io.raftmq.broker.gateway.remoting;

import org.jspecify.annotations.NullMarked;
