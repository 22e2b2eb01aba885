package io.raftmq.broker.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Turns a DLedger group into a cluster. Every member's file gives the same list, in whatever order it names the peers. */
final class DledgerPeers {
    private static final Pattern PEER = Pattern.compile("([\\w.]+)-([\\w.-]+|\\[?[\\p{XDigit}:.]+]?):\\d{1,5}");
    private static final int MAX_PEERS = 100;
    /** Between the ports of nodes on one host. */
    private static final int PORT_STEP = 10;

    private final Map<String, NodeEndpoint> nodes = new LinkedHashMap<>();
    private final NodeEndpoint self;

    /** @throws IllegalArgumentException unless the list is {@code ID-HOST:PORT;...} and has {@code selfId} */
    DledgerPeers(String list, String selfId) {
        List<String> earlier = new ArrayList<>();
        hostsById(list).forEach((id, host) -> {
            // DLedger's own ports are still in use during a migration.
            int shift = PORT_STEP * Collections.frequency(earlier, host);
            earlier.add(host);
            nodes.put(
                    id,
                    new NodeEndpoint(
                            earlier.size(), host, port(Setting.RAFT_PORT) + shift, port(Setting.CLIENT_PORT) + shift));
        });
        NodeEndpoint own = nodes.get(selfId);
        if (own == null) {
            throw new IllegalArgumentException("dLegerSelfId is not one of " + nodes.keySet());
        }
        self = own;
    }

    private static Map<String, String> hostsById(String list) {
        Map<String, String> hosts =
                new TreeMap<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
        for (String text : list.split(";", -1)) {
            if (text.isBlank()) {
                continue;
            }
            Matcher peer = PEER.matcher(text.strip());
            if (!peer.matches() || Hosts.isWildcard(Hosts.standard(peer.group(2)))) {
                throw new IllegalArgumentException("peer " + (hosts.size() + 1)
                        + " is not ID-HOST:PORT with a reachable host; separate peers with ';'");
            } else if (hosts.put(peer.group(1), Hosts.standard(peer.group(2))) != null) {
                throw new IllegalArgumentException("the id " + peer.group(1) + " is listed twice");
            } else if (hosts.size() > MAX_PEERS) {
                throw new IllegalArgumentException("it has more than " + MAX_PEERS + " peers");
            }
        }
        return hosts;
    }

    void applyTo(Map<String, String> settings, Consumer<String> notes) {
        settings.put(Setting.NODE_ID.key(), Integer.toString(self.id()));
        settings.put(
                Setting.CLUSTER_INITIAL.key(),
                nodes.values().stream().map(NodeEndpoint::toString).collect(Collectors.joining(",")));
        String forClients = settings.put(Setting.ADVERTISED_HOST.key(), self.host());
        if (forClients != null && !Hosts.standard(forClients).equals(self.host())) {
            notes.accept("advertised.host is " + self.host()
                    + " from dLegerPeers; if clients need brokerIP1, add a listener (docs/operations/addresses.md)");
        }
        if (self.host().matches("localhost|127(\\.\\d+){3}|\\[::1]")) {
            settings.putIfAbsent(Setting.LISTEN_HOST.key(), self.host());
        }
        int shift = self.raftPort() - port(Setting.RAFT_PORT);
        if (shift > 0) {
            for (Setting each :
                    List.of(Setting.CLIENT_PORT, Setting.RAFT_PORT, Setting.HTTP_PORT, Setting.ROCKETMQ_NAMESRV_PORT)) {
                long first = ValueKind.INTEGER.number(
                        settings.getOrDefault(each.key(), each.defaultText().orElseThrow()));
                settings.put(each.key(), Long.toString(first + shift));
            }
            settings.merge(Setting.DATA_DIR.key(), "-" + self.id(), String::concat);
        }
        notes.accept(
                "cluster.initial has only this DLedger group; convert each member's file, and let the hosts of other groups join with new node ids");
    }

    private static int port(Setting setting) {
        return Integer.parseInt(setting.defaultText().orElseThrow());
    }
}
