package io.raftmq.store.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaRequestsTest {
    private static final PeerId SELF = new PeerId("127.0.0.1", 9711);
    private static final String GROUP = "g9711-0";

    private final List<Object> responses = new ArrayList<>();

    @Test
    void aReplicaThatStopsDuringATransferIsReportedAsMissing() {
        transferToFailingNodeIn(State.STATE_SHUTTING);

        assertThat(responses).hasSize(1);
        assertThat(((ErrorResponse) responses.get(0)).getErrorCode()).isEqualTo(RaftError.ENOENT.getNumber());
    }

    @Test
    void aFailureOfARunningReplicaIsNotHidden() {
        assertThatThrownBy(() -> transferToFailingNodeIn(State.STATE_CANDIDATE))
                .isInstanceOf(IllegalStateException.class);
    }

    private void transferToFailingNodeIn(State state) {
        Node node = (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(),
                new Class<?>[] {Node.class, RaftServerService.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getGroupId" -> GROUP;
                    case "getNodeId" -> new NodeId(GROUP, SELF);
                    case "getNodeState" -> state;
                    case "getOptions" -> new NodeOptions();
                    case "equals" -> proxy == arguments[0];
                    case "handleTimeoutNowRequest" -> throw new IllegalStateException("no client service");
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        RpcContext call = (RpcContext) Proxy.newProxyInstance(
                Node.class.getClassLoader(),
                new Class<?>[] {RpcContext.class},
                (proxy, method, arguments) -> responses.add(arguments[0]));
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                .setGroupId(GROUP)
                .setServerId("127.0.0.1:9712")
                .setPeerId(SELF.toString())
                .setTerm(1)
                .build();
        NodeManager.getInstance().addAddress(SELF.getEndpoint());
        NodeManager.getInstance().add(node);
        try {
            ReplicaRequests.timeoutNow().handleRequest(call, request);
        } finally {
            NodeManager.getInstance().remove(node);
            NodeManager.getInstance().removeAddress(SELF.getEndpoint());
        }
    }
}
