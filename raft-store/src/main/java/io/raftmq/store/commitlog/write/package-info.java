/** The write path of the CommitLog: group commit, votes and reclaiming space. */
@NullMarked
package io.raftmq.store.commitlog.write;

import org.jspecify.annotations.NullMarked;
