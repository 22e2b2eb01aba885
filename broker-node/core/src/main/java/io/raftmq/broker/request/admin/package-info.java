/** Handlers of the operator's partition requests. */
@NullMarked
package io.raftmq.broker.request.admin;

import org.jspecify.annotations.NullMarked;
