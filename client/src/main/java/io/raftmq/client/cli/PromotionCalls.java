package io.raftmq.client.cli;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.FailureCode;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Connections;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.PromoteSiteRequest;
import io.raftmq.client.wire.proto.PromoteSiteResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** The requests of {@code raftmq site promote}. An ordinary client cannot make them, because the cluster id changes midway. */
final class PromotionCalls implements AutoCloseable {
    private static final int POLL_MS = 100;

    private final ClientOptions options;
    private final ClientThreads threads;
    private Connections connections;

    record Attempt(Endpoint node, long id) {}

    PromotionCalls(ClientOptions options) {
        this.options = options;
        threads = new ClientThreads(options.clientId(), 1);
        connections = new Connections(options, threads);
    }

    static void requireSuccess(PromoteSiteResponse response) {
        if (response.getError() != 0) {
            throw RequestException.result(response.getError(), response.getMessage())
                    .toPublic();
        }
    }

    /** Starts it on the first bootstrap node that is in the site, and tells it where the other site answers. */
    Attempt start(PromoteSiteRequest request, Consumer<String> warn) throws InterruptedException {
        long start = System.nanoTime();
        for (int round = 1; ; round++) {
            List<RequestException> failures = new ArrayList<>();
            SiteSurvey survey = new SiteSurvey(options, threads);
            PromoteSiteRequest surveyed = request.toBuilder()
                    .addAllAnswering(survey.answeringOutside(request.getSite()))
                    .build();
            for (String address : options.bootstrap()) {
                RequestException unsurveyed = survey.failure(address);
                if (unsurveyed != null && unsurveyed.code() != FailureCode.UNKNOWN_API) {
                    failures.add(unsurveyed);
                    continue;
                }
                Endpoint node = Endpoint.parse(address);
                try {
                    PromoteSiteResponse response = send(node, surveyed).header();
                    requireSuccess(response);
                    if (unsurveyed != null) {
                        warn.accept(
                                node
                                        + " runs an older release: only its site's nodes check that the other is down, and it ignores --allow-reachable and promotes incomplete copies");
                    }
                    return new Attempt(node, response.getAttempt());
                } catch (RequestException e) {
                    failures.add(e);
                }
            }
            // What a node said tells more than another's silence, and one that is starting may yet accept the request.
            RequestException failure = Collections.max(
                    failures,
                    Comparator.comparing((RequestException e) -> e.code() == FailureCode.NOT_READY)
                            .thenComparing(e -> e.retry() == ErrorCode.Retry.NEVER));
            boolean settled = round > 1 || failures.stream().allMatch(e -> e.retry() == ErrorCode.Retry.NEVER);
            if ((settled && failure.retry() == ErrorCode.Retry.NEVER) || isOver(start)) {
                throw failure.toPublic();
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** Waits for as long as the node reports that it is at work. */
    Reply<PromoteSiteResponse> await(Attempt attempt, Consumer<String> steps) throws InterruptedException {
        PromoteSiteRequest poll =
                PromoteSiteRequest.newBuilder().setAttempt(attempt.id()).build();
        String step = "";
        long heard = System.nanoTime();
        while (true) {
            try {
                Reply<PromoteSiteResponse> reply = send(attempt.node(), poll);
                heard = System.nanoTime();
                if (reply.header().getFinished()) {
                    return reply;
                } else if (!reply.header().getMessage().equals(step)) {
                    step = reply.header().getMessage();
                    steps.accept(step);
                }
            } catch (RequestException e) {
                if (isOver(heard)) {
                    throw e.toPublic(true, "the outcome is unknown, so repeat the command: ");
                }
            }
            Thread.sleep(POLL_MS);
        }
    }

    private boolean isOver(long sinceNanos) {
        return System.nanoTime() - sinceNanos > options.adminTimeout().toNanos();
    }

    private Reply<PromoteSiteResponse> send(Endpoint node, PromoteSiteRequest request) {
        try {
            return connections.send(node, ApiKey.PROMOTE_SITE, request).join();
        } catch (CompletionException e) {
            connections.close();
            connections = new Connections(options, threads); // forgets the cluster id
            throw RequestException.of(e);
        }
    }

    @Override
    public void close() {
        connections.close();
        threads.close();
    }
}
