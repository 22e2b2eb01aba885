/** A leader's decisions: each request becomes records to replicate, or a refusal. */
@NullMarked
package io.raftmq.broker.partition.decide;

import org.jspecify.annotations.NullMarked;
