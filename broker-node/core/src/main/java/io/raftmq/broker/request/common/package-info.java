/** What request handlers share: partition lookup, flow control and filters. */
@NullMarked
package io.raftmq.broker.request.common;

import org.jspecify.annotations.NullMarked;
