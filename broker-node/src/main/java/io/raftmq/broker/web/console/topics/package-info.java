/** The pages of topics. */
@NullMarked
package io.raftmq.broker.web.console.topics;

import org.jspecify.annotations.NullMarked;
