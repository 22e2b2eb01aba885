package io.raftmq.broker.tool.migrate.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.gateway.remoting.codec.AclEntry;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The users and ACLs of ACL 2.0 as one broker reports them. Each broker stores its own.
 *
 * @param users by name, with their secrets
 * @param acls by subject
 */
public record BrokerUsers(String broker, Map<String, JsonNode> users, Map<String, JsonNode> acls) {
    record Definition(String secret, boolean administrator, boolean enabled, Set<AclEntry> entries) {
        /** Leaves out the secret. */
        @Override
        public String toString() {
            return entries.toString();
        }
    }

    /** @throws RefusedException if its ACL cannot be read */
    Optional<Definition> definition(String name) {
        return Optional.ofNullable(users.get(name))
                .map(user -> new Definition(
                        user.path("password").asText(""),
                        user.path("userType").asText().equalsIgnoreCase("Super"),
                        user.path("userStatus").asText("enable").equalsIgnoreCase("enable"),
                        new LinkedHashSet<>(
                                AclEntry.allOf(acls.getOrDefault(AclEntry.SUBJECT_PREFIX + name, JsonBody.object())))));
    }

    /** Leaves out the secrets. */
    @Override
    public String toString() {
        return broker;
    }
}
