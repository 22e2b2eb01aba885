package io.raftmq.rocketmq.combination;

/** How a producer sends. */
enum Protocol {
    NATIVE,
    CLASSIC,
    GRPC,
    HTTP;

    boolean supports(Feature feature) {
        return switch (feature) {
            case TRANSACTION -> this != HTTP;
            case TTL -> this == NATIVE || this == HTTP;
            default -> true;
        };
    }
}
