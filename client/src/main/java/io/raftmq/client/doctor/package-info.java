/** The checks of {@code raftmq doctor}: pure functions from metadata and node reports to findings. Start at {@link io.raftmq.client.doctor.Checks}. */
@NullMarked
package io.raftmq.client.doctor;

import org.jspecify.annotations.NullMarked;
