/** Message queries by key, unique key and offset id. */
@NullMarked
package io.raftmq.broker.gateway.remoting.query;

import org.jspecify.annotations.NullMarked;
