package io.raftmq.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.config.BrokerConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeAddressesTest {
    private static final InetAddress OLD = address(1);
    private static final InetAddress NEW = address(2);
    private static final InetAddress STRANGER = address(9);
    private static final int NODES = 3;

    private final Map<String, InetAddress> names = new ConcurrentHashMap<>(Map.of("a", address(7), "b", OLD));
    private final AtomicInteger lookups = new AtomicInteger();
    private final NodeAddresses addresses = new NodeAddresses(config(), this::lookUp);

    NodeAddressesTest() throws Exception {}

    private static InetAddress address(int last) {
        try {
            return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    private static BrokerConfig config() throws Exception {
        return BrokerConfig.of(
                Map.of(
                        "node.id", "1",
                        "data.dir", "unused",
                        "advertised.host", "a",
                        "cluster.initial", "1@a:9712:9711,2@b:9712:9711,3@c:9712:9711"),
                Map.of());
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        lookups.incrementAndGet();
        InetAddress address = names.get(host);
        if (address == null) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {address};
    }

    @AfterEach
    void close() {
        addresses.close();
    }

    private void awaitKnown(InetAddress address) {
        long deadline = System.nanoTime() + 30_000_000_000L;
        while (!addresses.contains(address)) {
            assertThat(System.nanoTime()).as("not within 30 s").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }

    @Test
    void aNodeMayComeBackUnderAnotherAddress() {
        assertThat(addresses.contains(OLD)).isTrue();
        names.put("b", NEW);
        awaitKnown(NEW);
        assertThat(addresses.contains(OLD)).isFalse();
    }

    @Test
    void theHostsThatMayJoinCanChange() {
        addresses.joinFrom(Set.of("*"));
        assertThat(addresses.contains(STRANGER)).isTrue();
        names.put("d", NEW);
        addresses.joinFrom(Set.of("d"));
        awaitKnown(NEW);
        assertThat(addresses.contains(OLD)).isTrue();
        assertThat(addresses.contains(STRANGER)).isFalse();
    }

    @Test
    void aNameMayBeKnownOnlyLater() {
        names.put("c", NEW);
        awaitKnown(NEW);
    }

    @Test
    void aNameServerThatIsAwayShutsNobodyOut() {
        names.clear();
        names.put("c", NEW);
        awaitKnown(NEW);
        assertThat(addresses.contains(OLD)).isTrue();
    }

    @Test
    void strangersDoNotKeepTheNameServerBusy() {
        int before = lookups.get();
        long began = System.nanoTime();
        for (int i = 0; i < 100_000; i++) {
            addresses.contains(STRANGER);
        }
        long seconds = (System.nanoTime() - began) / 1_000_000_000;
        assertThat((long) lookups.get() - before).isLessThanOrEqualTo(NODES * (seconds + 1));
    }
}
