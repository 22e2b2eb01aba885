/** The list of capacity limits, which the metadata group and all parts of a node measure themselves against. */
@NullMarked
package io.raftmq.meta.limit;

import org.jspecify.annotations.NullMarked;
