/** {@code raftmq migrate config}: converts RocketMQ's configuration and ACL files. No node runs this code. */
@NullMarked
package io.raftmq.broker.tool.migrate.config;

import org.jspecify.annotations.NullMarked;
