/** Values of lite topics. */
@NullMarked
package io.raftmq.broker.partition.model.lite;

import org.jspecify.annotations.NullMarked;
