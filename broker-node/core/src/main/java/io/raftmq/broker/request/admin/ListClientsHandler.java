package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ClientInfo;
import io.raftmq.client.wire.proto.ListClientsRequest;
import io.raftmq.client.wire.proto.ListClientsResponse;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** LIST_CLIENTS: a page of this node's clients; a request for another node is passed on to it. */
public final class ListClientsHandler implements ApiHandler<ListClientsRequest> {
    private static final int PAGE_BYTES = 32 << 10;

    private final int nodeId;
    private final NodeRelay relay;
    private final List<Supplier<List<ClientInfo>>> sources;

    /** @param sources the clients of each protocol */
    public ListClientsHandler(NodeServices node, List<Supplier<List<ClientInfo>>> sources) {
        this.nodeId = node.config().nodeId();
        this.relay = new NodeRelay(node.config(), node.meta()::image, node.links());
        this.sources = sources;
    }

    @Override
    public void handle(Call call, ListClientsRequest request) {
        if (request.getNodeId() != nodeId) {
            relay.passOn(call, request.getNodeId(), ApiKey.LIST_CLIENTS, request);
            return;
        }
        NavigableMap<String, ClientInfo> sorted = new TreeMap<>();
        for (Supplier<List<ClientInfo>> source : sources) {
            for (ClientInfo client : source.get()) {
                sorted.put(client.getProtocol() + ' ' + client.getAddress() + ' ' + client.getClientId(), client);
            }
        }
        ListClientsResponse.Builder page = ListClientsResponse.newBuilder();
        int bytes = 0;
        for (Map.Entry<String, ClientInfo> client :
                sorted.tailMap(request.getAfter(), false).entrySet()) {
            page.addClients(client.getValue());
            bytes += client.getValue().getSerializedSize();
            if (bytes > PAGE_BYTES) {
                page.setNext(client.getKey());
                break;
            }
        }
        call.answer(page.build());
    }
}
