package io.raftmq.broker.gateway.remoting.admin;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.config.BrokerConfImport;
import io.raftmq.broker.config.LiveKeys;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.AlterClusterRequest;
import io.raftmq.client.wire.proto.AlterConfigRequest;
import io.raftmq.client.wire.text.ValueException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** UPDATE_BROKER_CONFIG: changes live settings for the whole cluster. A value that GET_BROKER_CONFIG shows changes nothing. */
final class ConfigUpdateHandler implements CommandHandler {
    static final int CODE = 25;

    private static final int MAX_BYTES = 64 << 10;

    private final Access access;
    private final Function<Exchange, Map<String, Object>> shown;

    ConfigUpdateHandler(Access access, Function<Exchange, Map<String, Object>> shown) {
        this.access = access;
        this.shown = shown;
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        exchange.requireAdministrator();
        Properties given = read(exchange.request().body());
        return Catalog.newest(exchange, access).thenCompose(image -> {
            shown.apply(exchange).forEach((key, value) -> given.remove(key, value.toString()));
            return apply(exchange, given);
        });
    }

    private static CompletableFuture<Command> apply(Exchange exchange, Properties changed) {
        AlterConfigRequest.Builder nodes = AlterConfigRequest.newBuilder();
        AlterClusterRequest.Builder cluster = AlterClusterRequest.newBuilder();
        for (String key : new TreeSet<>(changed.stringPropertyNames())) {
            Setting setting =
                    BrokerConfImport.counterpart(key).orElseThrow(() -> unsupported(key, BrokerConfImport.advice(key)));
            String text = changed.getProperty(key).strip();
            if (setting == Setting.TOPIC_AUTO_CREATE) {
                cluster.setAutoCreateTopics(Boolean.parseBoolean(value(key, text)));
            } else if (setting == Setting.TOPIC_PARTITIONS) {
                cluster.setDefaultPartitions(Integer.parseInt(value(key, text)));
            } else if (LiveKeys.isLive(setting.key())) {
                nodes.addChangesBuilder().setKey(setting.key()).setValue(value(key, text));
            } else if (setting == Setting.TOPIC_RETENTION_TIME) {
                throw unsupported(key, "each topic has its own retention; use raftmq topic alter --retention");
            } else {
                throw unsupported(key, "change " + setting.key() + " in each node's configuration, and restart it");
            }
        }
        // The nodes may still object to their part, so it goes first.
        CompletableFuture<?> done = nodes.getChangesCount() == 0
                ? CompletableFuture.completedFuture(true)
                : exchange.call(Request.of(ApiKey.ALTER_CONFIG, nodes.build()));
        if (cluster.hasAutoCreateTopics() || cluster.hasDefaultPartitions()) {
            done = done.thenCompose(first -> exchange.call(Request.of(ApiKey.ALTER_CLUSTER, cluster.build())));
        }
        return done.thenApply(all -> exchange.request().success());
    }

    private static String value(String key, String text) {
        try {
            return BrokerConfImport.liveValue(key, text);
        } catch (ValueException e) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER, key + ": " + Printable.line(String.valueOf(e.getMessage())));
        }
    }

    private static Properties read(byte[] body) {
        if (body.length > MAX_BYTES) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER, "the settings have more than " + MAX_BYTES + " bytes");
        }
        Properties settings = new Properties();
        try {
            settings.load(new StringReader(new String(body, StandardCharsets.UTF_8)));
        } catch (IOException | IllegalArgumentException e) {
            throw new RefusedException(ResponseCode.INVALID_PARAMETER, "the settings are malformed: " + e.getMessage());
        }
        return settings;
    }

    private static RefusedException unsupported(String key, String advice) {
        return new RefusedException(
                ResponseCode.NOT_SUPPORTED,
                "UPDATE_BROKER_CONFIG cannot change " + RefusedException.quote(key) + ", and changed nothing: "
                        + advice);
    }
}
