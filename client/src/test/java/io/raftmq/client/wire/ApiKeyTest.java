package io.raftmq.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.AckResponse;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.ResetOffsetRequest;
import io.raftmq.client.wire.proto.ScrubRequest;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApiKeyTest {
    @Test
    void aConstantSuppliesTheNameAndTheParsers() {
        assertThat(ApiKey.of(31)).isSameAs(ApiKey.ACK).hasToString("ACK");
        assertThat(ApiKey.ACK.request()).isSameAs(AckRequest.parser());
        assertThat(ApiKey.ACK.response()).isSameAs(AckResponse.parser());
    }

    @Test
    void everyApiHasParsersAndTheFieldsThatRoutingReads() throws Exception {
        for (ApiKey<?, ?> api : ApiKey.values()) {
            Message request = api.request().parseFrom(new byte[0]);
            if (api.isForPartitionLeader()) {
                assertThat(request.getDescriptorForType().getFields())
                        .as(api.name())
                        .extracting(FieldDescriptor::getName)
                        .contains("topic_uid", "partition");
            }
            if (api != ApiKey.FORWARD) {
                assertThat(api.response()).as(api.name()).isNotNull();
            }
        }
    }

    @Test
    void aReceiveIsRepeatableOnlyIfItLeasesNothing() {
        assertThat(ApiKey.RECEIVE.isRepeatable(ReceiveRequest.getDefaultInstance()))
                .isFalse();
        assertThat(ApiKey.RECEIVE.isRepeatable(
                        ReceiveRequest.newBuilder().setWatch(true).build()))
                .isTrue();
        assertThat(ApiKey.ACK.isRepeatable(AckRequest.getDefaultInstance())).isTrue();
        assertThat(ApiKey.RESET_OFFSET.isRepeatable(ResetOffsetRequest.getDefaultInstance()))
                .isFalse();
    }

    @Test
    void aScrubIsAnObservationUnlessItStartsAPass() {
        assertThat(ApiKey.SCRUB.isObservation(ScrubRequest::getDefaultInstance)).isTrue();
        assertThat(ApiKey.SCRUB.isObservation(ScrubRequest.newBuilder().setStart(true)::build))
                .isFalse();
    }

    @Test
    void onlyTheMessagesOfAnApiInUseAreLoaded() throws Exception {
        List<String> loaded = new ArrayList<>();
        URL[] path = {location(ApiKey.class), location(Message.class)};
        try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (name.contains(".wire.proto.")) {
                    loaded.add(name);
                }
                return super.findClass(name);
            }
        }) {
            Class<?> keys = loader.loadClass(ApiKey.class.getName());
            Object ping = keys.getField("PING").get(null);
            assertThat(loaded).isEmpty();
            keys.getMethod("response").invoke(ping);
            assertThat(loaded).isNotEmpty().allMatch(name -> name.contains(".Ping"));
        }
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
