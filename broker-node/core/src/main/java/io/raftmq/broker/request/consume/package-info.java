/** Handlers of consumers' requests. */
@NullMarked
package io.raftmq.broker.request.consume;

import org.jspecify.annotations.NullMarked;
