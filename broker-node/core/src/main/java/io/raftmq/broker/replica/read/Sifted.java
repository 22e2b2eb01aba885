package io.raftmq.broker.replica.read;

import io.raftmq.client.wire.proto.Failure;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a filter said of a stretch of the queue.
 *
 * @param passing for each entry of it the messages that pass, counted from its first; as far as they could be read
 * @param failure why the others could not be read; null if there are none, or if they are archived and have to be asked for again
 */
public record Sifted(List<BitSet> passing, @Nullable Failure failure) {}
