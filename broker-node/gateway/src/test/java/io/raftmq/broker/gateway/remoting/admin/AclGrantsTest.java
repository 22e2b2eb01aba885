package io.raftmq.broker.gateway.remoting.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.remoting.codec.AclEntry;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.client.wire.proto.Grants;
import io.raftmq.meta.model.NameSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclGrantsTest {
    private static AlterUserRequest.Builder change(
            String policy, String resource, String actions, String decision, String address) {
        ObjectNode acl = JsonBody.object();
        ObjectNode entry = acl.putArray("policies")
                .addObject()
                .put("policyType", policy)
                .putArray("entries")
                .addObject()
                .put("resource", resource)
                .put("decision", decision);
        List.of(actions.split(" ")).forEach(entry.putArray("actions")::add);
        Stream.ofNullable(address).forEach(entry.putArray("sourceIps")::add);
        return AclGrants.replacing(AclEntry.allOf(acl));
    }

    private static Grants after(Grants before, AlterUserRequest.Builder change) {
        Function<Function<Grants, List<String>>, List<String>> changed = list -> new NameSet(list.apply(before))
                .changed(list.apply(change.getGrant()), list.apply(change.getRevoke()))
                .patterns();
        return Grants.newBuilder()
                .addAllSend(changed.apply(Grants::getSendList))
                .addAllReceive(changed.apply(Grants::getReceiveList))
                .addAllGroups(changed.apply(Grants::getGroupsList))
                .build();
    }

    @ParameterizedTest
    @CsvSource({
        ",Topic:a,Pub,Allow,127.0.0.1,source address",
        "Default,Topic:*,Pub,Allow,,Default policy",
        ",Cluster:c,Sub,Allow,,Super user",
        ",*,Sub,Allow,,Topic:*",
        ",Topic:a,All,Allow,,[All]",
        ",Topic:a,Pub Get,Allow,,[Get]",
        ",Topic:a,Get,Deny,,[Get]",
        ",Topic:a,Publish,Deny,,not one of",
        ",Topic:a,Pub,,,decision",
        ",Topic:!a,Pub,Allow,,valid name",
        ",Topic:a**,Pub,Allow,,valid name",
        ",Topic:%DLQ*,Sub,Deny,,%DLQ%*",
        ",a,Pub,Allow,,Topic:NAME"
    })
    void whatHasNoExactCounterpartIsRefused(
            String policy, String resource, String actions, String decision, String address, String reason) {
        assertThatThrownBy(() -> change(policy, resource, actions, decision, address))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void writingBackChangesNothing() {
        Grants grants = Grants.newBuilder()
                .addAllSend(List.of("!*", "!b", "a", "b"))
                .addAllReceive(List.of("!%DEAD%*", "!a", "*"))
                .addAllGroups(List.of("!g", "g*"))
                .build();
        assertThat(after(grants, AclGrants.replacing(AclGrants.entries(grants))))
                .isEqualTo(grants);
    }

    @Test
    void aDenialReplacesAGrantButLeavesAGroupItsRetries() {
        Grants grants =
                Grants.newBuilder().addAllReceive(List.of("%DEAD%g", "*")).build();
        assertThat(after(grants, change(null, "topic:%DLQ%g", "all", "deny", null))
                        .getReceiveList())
                .containsExactly("!%DEAD%g", "*");
        assertThat(after(grants, change(null, "Topic:*", "All", "Deny", null)).getReceiveList())
                .containsExactly("%DEAD%g");
    }
}
