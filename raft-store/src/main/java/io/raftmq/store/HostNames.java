package io.raftmq.store;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import io.raftmq.store.threads.IdlePools;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;

/** Looks host names up as the machine does, but not on an event loop, which a slow name server would hold up. */
final class HostNames extends AddressResolverGroup<InetSocketAddress> {
    private static final int LOOKUPS = 4;
    private static final long KEEP_ALIVE_SECONDS = 10;

    /** Its queue is bounded by the links that are being connected. */
    private final ThreadPoolExecutor lookups = IdlePools.create("host-names", LOOKUPS, KEEP_ALIVE_SECONDS);

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor loop) {
        return new Resolver(loop).asAddressResolver();
    }

    private final class Resolver extends InetNameResolver {
        Resolver(EventExecutor loop) {
            super(loop);
        }

        @Override
        protected void doResolve(String host, Promise<InetAddress> found) {
            lookUp(() -> InetAddress.getByName(host), found);
        }

        @Override
        protected void doResolveAll(String host, Promise<List<InetAddress>> found) {
            lookUp(() -> List.of(InetAddress.getAllByName(host)), found);
        }

        private <T> void lookUp(Callable<T> name, Promise<T> found) {
            try {
                lookups.execute(() -> {
                    try {
                        found.trySuccess(name.call());
                    } catch (Exception e) {
                        found.tryFailure(e);
                    }
                });
            } catch (RejectedExecutionException closing) {
                found.tryFailure(new UnknownHostException("this node is closing"));
            }
        }
    }

    @Override
    public void close() {
        super.close();
        lookups.shutdownNow();
    }
}
