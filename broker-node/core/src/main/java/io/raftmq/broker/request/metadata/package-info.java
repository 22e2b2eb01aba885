/** Handlers of requests that read or change the metadata. */
@NullMarked
package io.raftmq.broker.request.metadata;

import org.jspecify.annotations.NullMarked;
