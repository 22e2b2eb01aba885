package io.raftmq.broker.web.http;

/**
 * What a route requires before its handler runs. Calls through {@link WebRequest#client} are also checked one by one, like a
 * native client's; data that a handler takes from elsewhere is protected by this alone.
 */
public enum Need {
    /** Anyone: static files and the login page. */
    OPEN,
    /** Health checks: anyone, also in plaintext where TLS is required. */
    HEALTH,
    /** Metrics and status: like {@link #HEALTH}, or like {@link #OBSERVE} with {@code http.monitoring=login}. */
    MONITORING,
    /** Figures of the whole cluster: an observer or administrator, or anyone where logging in is optional. */
    OBSERVE,
    /** Figures of one group: like {@link #OBSERVE}, and any other user, whose grants the handler's calls must check. */
    OBSERVE_GROUP,

    /** Message contents: a user who may receive from some topic, or anyone where anonymous administration is allowed. */
    READ_BODIES,
    /** Any change, including sends and receives: a user with some grant besides observe, or anonymous administration. */
    CHANGE
}
