package io.raftmq.broker.gateway.remoting.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PropertyTextTest {
    private static final List<String> TEXTS =
            List.of("", "a", "CLUSTER", "é", "订单", "a\1b", "a\2b", "x".repeat(PropertyText.MAX_BYTES - 20));

    @Test
    void fixedPropertiesAreWrittenAndOmittedLikeAnyOthers() {
        for (String cluster : TEXTS) {
            for (String name : TEXTS) {
                for (String value : TEXTS) {
                    Map<String, String> properties = new LinkedHashMap<>(Map.of("TAGS", "t"));
                    properties.put(name, value);
                    AtomicInteger omitted = new AtomicInteger();

                    byte[] text = PropertyText.write(
                            properties, new PropertyText.Fixed(Map.of("CLUSTER", cluster)), omitted::incrementAndGet);

                    properties.put("CLUSTER", cluster);
                    assertThat(text).isEqualTo(PropertyText.write(properties, omitted::decrementAndGet));
                    assertThat(omitted).hasValue(0);
                }
            }
        }
    }
}
