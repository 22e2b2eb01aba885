/** What the gateways for other brokers' protocols share. They reach partitions only through {@link io.raftmq.broker.api.BrokerApi}. */
@NullMarked
package io.raftmq.broker.gateway.common;

import org.jspecify.annotations.NullMarked;
