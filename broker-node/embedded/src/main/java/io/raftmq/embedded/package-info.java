/** RaftMQ inside the JVM of a test: {@link io.raftmq.embedded.EmbeddedRaftMq} and its JUnit 5 extension. */
@NullMarked
package io.raftmq.embedded;

import org.jspecify.annotations.NullMarked;
