/** The read path of the CommitLog. */
@NullMarked
package io.raftmq.store.commitlog.read;

import org.jspecify.annotations.NullMarked;
