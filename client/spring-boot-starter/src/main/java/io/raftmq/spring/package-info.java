/** RaftMQ for Spring Boot. Start with {@link io.raftmq.spring.RaftMqTemplate} and {@link io.raftmq.spring.RaftMqListener}. */
@NullMarked
package io.raftmq.spring;

import org.jspecify.annotations.NullMarked;
