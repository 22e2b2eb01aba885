/** The file system port of the CommitLog and its real implementation. */
@NullMarked
package io.raftmq.store.commitlog.disk;

import org.jspecify.annotations.NullMarked;
