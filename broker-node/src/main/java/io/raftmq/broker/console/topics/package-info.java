/** The pages of topics. */
@NullMarked
package io.raftmq.broker.console.topics;

import org.jspecify.annotations.NullMarked;
