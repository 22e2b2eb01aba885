package io.raftmq.rocketmq.v5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Clients;
import java.lang.reflect.Field;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Test;

class RequestCodesTest {
    @Test
    void everyRequestIsServedOrRefusedByName() throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ would carry out those that have no fields");
        String address = Broker.shared().values("namesrv").get(0);
        NettyRemotingClient client = new NettyRemotingClient(new NettyClientConfig());
        client.start();
        try {
            for (Field code : RequestCode.class.getFields()) {
                RemotingCommand request = RemotingCommand.createRequestCommand(code.getInt(null), null);
                RemotingCommand response = client.invokeSync(address, request, Clients.TIMEOUT_MS);
                assertThat(String.valueOf(response.getRemark()))
                        .as(code.getName())
                        .doesNotContain("internal error", "does not support request code");
            }
        } finally {
            client.shutdown();
        }
    }
}
