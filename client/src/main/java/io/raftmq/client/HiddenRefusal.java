package io.raftmq.client;

import java.time.Duration;

/**
 * Recent refusals of one kind that a client library does not pass on to its application. The client id, reason and advice are those
 * of the latest.
 *
 * @param kind for example {@code permission} or {@code duplicate-client}; later releases may add kinds
 * @param temporary whether the client gets past it by retrying
 * @param protocol {@code rocketmq}, {@code grpc}, {@code http} or {@code native}
 * @param topic empty if it concerns no single topic
 * @param firstAgo the time since the first of them
 * @param lastAgo the time since the latest
 */
public record HiddenRefusal(
        String kind,
        boolean temporary,
        String protocol,
        String topic,
        String clientId,
        String reason,
        String advice,
        long count,
        Duration firstAgo,
        Duration lastAgo) {}
