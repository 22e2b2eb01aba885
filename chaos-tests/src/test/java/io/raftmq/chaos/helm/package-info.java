/** Tests of the Helm chart. */
@NullMarked
package io.raftmq.chaos.helm;

import org.jspecify.annotations.NullMarked;
