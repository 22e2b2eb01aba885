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
 */
public record User(
        String name,
        Verifier verifier,
        boolean administrator,
        NameSet send,
        NameSet receive,
        NameSet groups,
        ByteString sealedSecret) {
    /** A user without a signing secret. */
    public User(String name, Verifier verifier, boolean administrator, NameSet send, NameSet receive, NameSet groups) {
        this(name, verifier, administrator, send, receive, groups, ByteString.EMPTY);
    }
}
