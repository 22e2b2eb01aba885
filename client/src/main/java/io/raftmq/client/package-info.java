/**
 * The public API of the RaftMQ Java client. Start with {@link io.raftmq.client.RaftMqClient}.
 *
 * <p>This package exposes no wire protocol, Netty or server types. Its subpackages are internal and may change.
 */
@NullMarked
package io.raftmq.client;

import org.jspecify.annotations.NullMarked;
