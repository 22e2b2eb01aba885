package io.raftmq.meta.model;

import com.google.protobuf.ByteString;
import io.raftmq.client.wire.scram.Verifier;

/**
 * Who may log in, and what he may do then.
 *
 * @param verifier of his password; another one with each new password, also if it is the same
 * @param administrator may do everything
 * @param send topics he may send to
 * @param receive topics he may receive from
 * @param groups consumer groups he may do it as
 * @param sealedSecret the signing secret for RocketMQ clients, encrypted under the cluster key; empty if there is none
 * @param observer may see all figures, but no message contents
 */
public record User(
        String name,
        Verifier verifier,
        boolean administrator,
        NameSet send,
        NameSet receive,
        NameSet groups,
        ByteString sealedSecret,
        boolean observer) {
    /** A user without the observe grant. */
    public User(
            String name,
            Verifier verifier,
            boolean administrator,
            NameSet send,
            NameSet receive,
            NameSet groups,
            ByteString sealedSecret) {
        this(name, verifier, administrator, send, receive, groups, sealedSecret, false);
    }

    /** A user without a signing secret. */
    public User(String name, Verifier verifier, boolean administrator, NameSet send, NameSet receive, NameSet groups) {
        this(name, verifier, administrator, send, receive, groups, ByteString.EMPTY);
    }
}
