/** {@code raftmq site salvage}: sends what only the lost nodes of a promotion or recovery have. */
@NullMarked
package io.raftmq.broker.tool.salvage;

import org.jspecify.annotations.NullMarked;
