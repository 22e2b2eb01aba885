/** Handlers of the handshake and of authentication. */
@NullMarked
package io.raftmq.broker.request.session;

import org.jspecify.annotations.NullMarked;
