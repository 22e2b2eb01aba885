/** RocketMQ's remoting formats: frames, headers, messages and ids. No sockets, threads or clocks. */
@NullMarked
package io.raftmq.broker.gateway.remoting.codec;

import org.jspecify.annotations.NullMarked;
