/** Handlers of producers' requests. */
@NullMarked
package io.raftmq.broker.request.produce;

import org.jspecify.annotations.NullMarked;
