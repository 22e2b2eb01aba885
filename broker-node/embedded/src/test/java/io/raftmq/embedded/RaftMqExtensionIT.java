package io.raftmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class RaftMqExtensionIT {
    private static EmbeddedRaftMq ofClass;
    private static EmbeddedRaftMq ofTest;

    @Nested
    @ExtendWith(RaftMqExtension.class)
    class OnAClass {
        @BeforeAll
        static void send(EmbeddedRaftMq broker) {
            ofClass = broker;
            Messages.send(broker.bootstrap(), "shared");
        }

        @Test
        void testsGetTheClusterOfTheClass(EmbeddedRaftMq broker) {
            assertThat(broker).isSameAs(ofClass);
            broker.restartNode(1);
        }

        @Nested
        class Inner {
            @Test
            void soDoNestedTests(EmbeddedRaftMq broker) {
                assertThat(Messages.read(broker.bootstrap(), 1)).containsExactly("shared");
            }
        }
    }

    @Nested
    class OnAnInstanceField {
        @RegisterExtension
        final RaftMqExtension raftMq =
                new RaftMqExtension(EmbeddedRaftMq.builder().rocketMq());

        @Test
        void aTestGetsItsOwnCluster() {
            ofTest = raftMq.broker();
            assertThat(ofTest.isRunning(1)).isTrue();
            assertThat(ofTest.nameServerAddress()).startsWith("127.0.0.1:");
            assertThatThrownBy(new RaftMqExtension()::bootstrap).hasMessageContaining("@RegisterExtension");
        }
    }

    @AfterAll
    static void bothWereClosed() {
        assertThat(ofClass.dataDirectory(1)).doesNotExist();
        assertThat(ofTest.dataDirectory(1)).doesNotExist();
    }
}
