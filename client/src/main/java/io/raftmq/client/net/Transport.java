package io.raftmq.client.net;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.raftmq.client.wire.ApiKey;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Replaces a client's sockets. It gets every request, whichever node the client chose, and must route it itself. */
public interface Transport {
    /** @return fails with a {@link RequestException} */
    <T> CompletableFuture<Reply<T>> send(
            ApiKey api, MessageLite header, ByteBuffer payload, Parser<T> parser, Duration timeout);
}
