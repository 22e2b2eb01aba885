/** The workloads of {@code raftmq bench}. */
@NullMarked
package io.raftmq.client.cli.bench;

import org.jspecify.annotations.NullMarked;
