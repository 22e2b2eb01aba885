/** The types in which the CommitLog is used: options, records, votes and errors. */
@NullMarked
package io.raftmq.store.commitlog.api;

import org.jspecify.annotations.NullMarked;
