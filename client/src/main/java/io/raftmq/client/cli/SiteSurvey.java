package io.raftmq.client.cli;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Connections;
import io.raftmq.client.net.Endpoint;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.ops.PortProbe;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.DescribeSiteRequest;
import io.raftmq.client.wire.proto.DescribeSiteResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The two sites as the host of {@code raftmq site promote} reaches them. The standby's nodes may be behind a broken link. */
final class SiteSurvey {
    private final Map<String, DescribeSiteResponse> responses = new HashMap<>();
    private final Map<String, RequestException> failures = new HashMap<>();

    /** Asks all bootstrap nodes at once. Each gets its own connections, because their cluster ids may differ. */
    SiteSurvey(ClientOptions options, ClientThreads threads) {
        List<Connections> opened = new ArrayList<>();
        try {
            Map<String, CompletableFuture<Reply<DescribeSiteResponse>>> asked = new HashMap<>();
            for (String address : options.bootstrap()) {
                Connections connections = new Connections(options, threads);
                opened.add(connections);
                asked.put(
                        address,
                        connections.send(
                                Endpoint.parse(address),
                                ApiKey.DESCRIBE_SITE,
                                DescribeSiteRequest.getDefaultInstance()));
            }
            asked.forEach((address, reply) -> {
                try {
                    responses.put(address, reply.join().header());
                } catch (CompletionException e) {
                    failures.put(address, RequestException.of(e));
                }
            });
        } finally {
            opened.forEach(Connections::close);
        }
    }

    /** Null if the node has responded. */
    @Nullable
    RequestException failure(String address) {
        return failures.get(address);
    }

    /** The bootstrap nodes outside the site that have responded. Without any, probes the addresses that the site's nodes know of. */
    List<String> answeringOutside(String site) {
        Set<String> responding = new TreeSet<>();
        Set<String> known = new TreeSet<>();
        responses.forEach((address, node) -> {
            if (node.getSite().equals(site)) {
                known.addAll(node.getOtherSiteList());
            } else {
                responding.add(address);
            }
        });
        if (!responding.isEmpty()) {
            return List.copyOf(responding);
        }
        Map<String, CompletableFuture<Boolean>> probes = new TreeMap<>();
        for (String address : known) {
            Endpoint node = Endpoint.parse(address);
            probes.put(
                    address,
                    CompletableFuture.supplyAsync(
                            () -> PortProbe.answers(node.host(), node.port()), Reachability::inBackground));
        }
        probes.values().removeIf(answers -> !answers.join());
        return List.copyOf(probes.keySet());
    }
}
