/** POP consumers, and the choice between popping and pulling. */
@NullMarked
package io.raftmq.broker.gateway.remoting.pop;

import org.jspecify.annotations.NullMarked;
