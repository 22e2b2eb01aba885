package io.raftmq.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.chaos.cluster.ClusterException;
import io.raftmq.client.Admin;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicSettings;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The wait for a repaired node 1, in a cluster that refuses every leadership transfer. */
class OperatorTest {
    private final Map<String, TopicDescription> topics = new TreeMap<>();
    private boolean answering = true;

    private final Admin admin = proxy(Admin.class, (self, method, arguments) -> {
        if (answering && method.getName().equals("listTopics")) {
            return List.copyOf(topics.keySet());
        } else if (answering && method.getName().equals("describeTopic")) {
            return Optional.ofNullable(topics.get((String) arguments[0]));
        }
        throw new RaftMqException(FailureCode.TIMED_OUT, true, false, method.getName());
    });

    private final Operator operator =
            new Operator(proxy(RaftMqClient.class, (self, method, arguments) -> admin), List.of(), 3);

    @Test
    void doesNotWaitForDeletedOrRecreatedTopics() {
        create("behind", 1, 2, 1, 2, 3);
        create("deleted", 2, 1, 1);
        create("elsewhere", 3, 2, 2);
        create("led", 4, 1, 1, 2, 3);
        create("recreated", 5, 1, 1);
        List<Operator.Placement> before = operator.placementsOn(1);
        assertThat(before).extracting(Operator.Placement::uid).containsExactly(1L, 2L, 4L, 5L);

        topics.remove("deleted");
        create("recreated", 6, 2, 2);
        assertThatThrownBy(() -> operator.awaitLeading(1, before, Duration.ZERO))
                .hasMessageContaining("behind")
                .hasMessageNotContainingAny("deleted", "recreated", "led");

        topics.remove("behind");
        operator.awaitLeading(1, before, Duration.ZERO);
    }

    @Test
    void doesNotTakeSilenceForADeletion() {
        create("orders", 1, 1, 1);
        List<Operator.Placement> before = operator.placementsOn(1);
        answering = false;
        assertThatThrownBy(() -> operator.awaitLeading(1, before, Duration.ZERO))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("orders");
    }

    private void create(String name, long uid, int leader, Integer... replicas) {
        var partition = new TopicDescription.Partition(0, leader, 1, List.of(replicas), List.of(), List.of());
        topics.put(name, new TopicDescription(name, uid, List.of(partition), TopicSettings.defaults()));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
