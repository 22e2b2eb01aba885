/** The pages of consumer groups and their dead letters. */
@NullMarked
package io.raftmq.broker.console.groups;

import org.jspecify.annotations.NullMarked;
