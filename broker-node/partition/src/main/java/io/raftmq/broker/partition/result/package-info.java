/** What decisions return to request handlers. */
@NullMarked
package io.raftmq.broker.partition.result;

import org.jspecify.annotations.NullMarked;
