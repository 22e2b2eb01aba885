package io.raftmq.broker.config;

import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;

/** Hosts in their standard spelling, so that equal addresses have equal text and a port can follow. */
final class Hosts {
    private Hosts() {}

    /**
     * An IPv6 address, with or without brackets, becomes its shortest form in brackets. Other hosts stay as they are.
     *
     * @throws IllegalArgumentException if the text has a colon or a bracket but is no IPv6 address
     */
    static String standard(String text) {
        if (!text.contains(":") && !text.contains("[") && !text.contains("]")) {
            return text;
        }
        InetAddress address = text.contains("%") ? null : NetUtil.createInetAddressFromIpAddressString(text);
        if (address == null) {
            throw new IllegalArgumentException("'" + text
                    + "' is not a host name or an IP address; write an IPv6 address as [2001:db8::1], without a zone");
        }
        String shortest = NetUtil.toAddressString(address);
        return address instanceof Inet6Address ? "[" + shortest + "]" : shortest;
    }

    static boolean isWildcard(String host) {
        return host.equals("0.0.0.0") || host.equals("[::]");
    }
}
