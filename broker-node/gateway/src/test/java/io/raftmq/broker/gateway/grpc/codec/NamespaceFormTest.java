package io.raftmq.broker.gateway.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespaceFormTest {
    @ParameterizedTest
    @CsvSource({
        "orders,prod%orders",
        "production,prod%production",
        "prod,prod%prod",
        "test%orders,prod%test%orders",
        "%DLQ%g,%DLQ%prod%g",
        "RMQ_SYS_TRACE_TOPIC,RMQ_SYS_TRACE_TOPIC"
    })
    void aNameHasTheFormOfClassicClients(String name, String qualified) {
        assertThat(Namespaces.qualify("prod", name)).isEqualTo(qualified);
        assertThat(Namespaces.qualify("prod", qualified)).isEqualTo(qualified);
        assertThat(Namespaces.strip("prod", qualified)).isEqualTo(name);
        assertThat(Namespaces.strip("", qualified)).isEqualTo(qualified);
    }

    @Test
    void aNamespaceCannotReachIntoAnother() {
        assertThatThrownBy(() -> Namespaces.check("%DLQ%prod")).hasMessageContaining("must not contain %");
    }
}
