package io.raftmq.broker.gateway.common;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A send that waits for its batch, with its encoded size. */
record PendingSend(
        Send send, int bytes, LeaderWait leaderWait, BooleanSupplier givenUp, CompletableFuture<Send.Stored> result) {}
