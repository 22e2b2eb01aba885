package io.raftmq.broker.gateway.grpc.session;

import io.raftmq.broker.gateway.grpc.GrpcGateway;
import java.lang.reflect.Field;

/** Lets time pass for a gateway's clients, which count it in ticks of a second. */
public final class ClientClock {
    private ClientClock() {}

    public static void advance(GrpcGateway gateway, int seconds) throws Exception {
        Field context = GrpcGateway.class.getDeclaredField("context");
        context.setAccessible(true);
        for (Client client : ((ServerContext) context.get(gateway)).clients()) {
            client.loop()
                    .submit(() -> {
                        for (int i = 0; i < seconds; i++) {
                            client.tick();
                        }
                    })
                    .get();
        }
    }
}
