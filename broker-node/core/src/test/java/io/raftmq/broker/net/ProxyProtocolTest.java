package io.raftmq.broker.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.NetUtil;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.TrustedProxies;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyProtocolTest {
    private static final String V1 = "PROXY TCP4 192.0.2.7 192.0.2.1 4000 9876\r\n";
    private static final String V2 = "\r\n\r\n\0\r\nQUIT\n";
    private static final String REQUEST = "POST / HTTP/1.1\r\n";

    private final List<String> identified = new ArrayList<>();

    private static TrustedProxies trusting(String text) throws Exception {
        return BrokerConfig.of(Map.of("node.id", "1", "data.dir", "unused", "net.trusted-proxies", text), Map.of())
                .startupValues()
                .trustedProxies();
    }

    private EmbeddedChannel connect(String from) throws Exception {
        EmbeddedChannel channel = new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(from, 1);
            }
        };
        channel.freezeTime();
        new ProxyProtocol(trusting("10.0.1.0/24, fd00::5"))
                .identify(
                        channel,
                        () -> identified.add(NetUtil.toSocketAddressString(
                                (InetSocketAddress) ProxyProtocol.remoteAddress(channel))));
        return channel;
    }

    /** Returns what reaches the protocol behind. */
    private static String pass(EmbeddedChannel channel, String bytes) {
        channel.writeInbound(Unpooled.copiedBuffer(bytes, ISO_8859_1));
        StringBuilder passed = new StringBuilder();
        for (ByteBuf next = channel.readInbound(); next != null; next = channel.readInbound()) {
            passed.append(next.toString(ISO_8859_1));
            next.release();
        }
        return passed.toString();
    }

    private static String hex(String digits) {
        return new String(HexFormat.of().parseHex(digits), ISO_8859_1);
    }

    @Test
    void bytesThatPassAfterTheTimeoutDoNotHoldBackTheResponse() throws Exception {
        EmbeddedChannel channel = connect("10.0.1.9");
        channel.pipeline().addLast(new BatchedFlush());
        assertThat(pass(channel, "PRO")).isEmpty();
        channel.advanceTimeBy(ProxyProtocol.HEADER_SECONDS, TimeUnit.SECONDS);
        channel.runPendingTasks();

        var unused = channel.writeAndFlush("refusal");
        channel.runPendingTasks();
        assertThat(channel.outboundMessages()).containsExactly("refusal");
        channel.finishAndReleaseAll();
    }

    @Test
    void oneHeaderIsReadHoweverItIsSplit() throws Exception {
        Map<String, String> clients = Map.ofEntries(
                Map.entry(V1, "192.0.2.7:4000"),
                Map.entry("PROXY TCP6 2001:db8::7 ::1 4000 1\r\n", "[2001:db8::7]:4000"),
                Map.entry(V2 + hex("2111000cc0000207c00002010fa00001"), "192.0.2.7:4000"),
                Map.entry(V2 + hex("20000000"), "10.0.1.9:1"),
                Map.entry("PROXY UNKNOWN\r\n", "10.0.1.9:1"),
                Map.entry("", "10.0.1.9:1"));
        for (var client : clients.entrySet()) {
            String rest = client.getKey().isEmpty() ? REQUEST : V1.replace("2.7", "2.8");
            String bytes = client.getKey() + rest;
            for (int cut = 1; cut < bytes.length(); cut++) {
                identified.clear();
                EmbeddedChannel channel = connect("10.0.1.9");
                assertThat(pass(channel, bytes.substring(0, cut)) + pass(channel, bytes.substring(cut)))
                        .isEqualTo(rest);
                assertThat(identified).containsExactly(client.getValue());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.2.9", "fd00::6", "::a00:109"})
    void anUntrustedHeaderClosesTheConnection(String from) throws Exception {
        EmbeddedChannel channel = connect(from);

        assertThat(pass(channel, V1 + REQUEST)).isEmpty();
        assertThat(channel.isOpen()).isFalse();
        assertThat(pass(connect(from), REQUEST)).isEqualTo(REQUEST);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PROXY TCP4 a.test b.test 1 2\r\n" + REQUEST, "PROXY TCP4 192.0.2.7 19"})
    void aMalformedOrIncompleteHeaderClosesTheConnection(String bytes) throws Exception {
        EmbeddedChannel channel = connect("fd00::5");

        assertThat(pass(channel, bytes)).isEmpty();
        timeOut(channel);

        assertThat(channel.isOpen()).isFalse();
        assertThat(identified).isEmpty();
    }

    @Test
    void aSilentConnectionCountsAsTheProxysOwn() throws Exception {
        timeOut(connect("10.0.1.9"));

        assertThat(identified).containsExactly("10.0.1.9:1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"balancer.test", "*", "0.0.0.0/0", "10.0.0.0/33", "10.0.0.5:80", "10.0.0.5 10.0.0.6", "/8"})
    void onlyAddressesAndNetworksAreTrusted(String text) {
        assertThatThrownBy(() -> trusting(text)).hasMessageContaining("net.trusted-proxies");
    }

    private static void timeOut(EmbeddedChannel channel) {
        channel.advanceTimeBy(ProxyProtocol.HEADER_SECONDS, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }
}
