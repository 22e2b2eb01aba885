/** Counters that request handlers and replicas update and the metrics endpoint reads. */
@NullMarked
package io.raftmq.broker.metrics;

import org.jspecify.annotations.NullMarked;
