package io.raftmq.broker.gateway.remoting.codec;

import io.raftmq.client.wire.proto.GatewayClient;

/** The client libraries that need different treatment, as the header of a request identifies them. */
public enum ClientKind {
    /** Also any library that is not listed. */
    JAVA,
    JAVA_BEFORE_4_6,
    GO,
    /** Also the Python and Node.js bindings that wrap it. */
    CPP,
    /** npm's ali-ons. It claims to be Java, of a release before 4.0. */
    JAVASCRIPT;

    private static final int ALI_ONS_VERSION = 121;
    private static final int VERSION_4_6 = 333;

    public static ClientKind of(Command request) {
        return of(request.language(), request.version());
    }

    public static ClientKind of(GatewayClient client) {
        return of(client.getLanguage(), client.getVersion());
    }

    private static ClientKind of(String language, int version) {
        return switch (language) {
            case "GO" -> GO;
            case "CPP" -> CPP;
            case "NODE_JS" -> JAVASCRIPT;
            case Command.JAVA ->
                version == ALI_ONS_VERSION ? JAVASCRIPT : version < VERSION_4_6 ? JAVA_BEFORE_4_6 : JAVA;
            default -> JAVA;
        };
    }

    /** The others take every address in a message, or in its id, for four bytes, and misread what follows. */
    boolean readsIpv6() {
        return this == JAVA;
    }

    /** Whether it flags the requests whose responses it does not wait for. */
    public boolean flagsOneWay() {
        return this != GO && this != JAVASCRIPT;
    }

    /** Whether it takes even the timeout of an offset query for "no offset", and skips its backlog. */
    public boolean skipsAfterTimeout() {
        return this == CPP || this == JAVASCRIPT;
    }
}
