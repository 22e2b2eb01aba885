/** Segment files and their sidecars: format, scanning, sealing and reuse. */
@NullMarked
package io.raftmq.store.commitlog.segment;

import org.jspecify.annotations.NullMarked;
