/** The pages of consumer groups and their dead letters. */
@NullMarked
package io.raftmq.broker.web.console.groups;

import org.jspecify.annotations.NullMarked;
