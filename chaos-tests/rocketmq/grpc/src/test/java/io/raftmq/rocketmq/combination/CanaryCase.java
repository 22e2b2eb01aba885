package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.GroupLedger.Part;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.delivery.Library;
import io.raftmq.rocketmq.delivery.Member;
import io.raftmq.rocketmq.delivery.Site;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.common.message.Message;

/** A message that the canary passed still reaches the other version, which gets gray messages only once the canary has left. */
final class CanaryCase extends SurvivalCase {
    private final Library library;
    private final List<String> ofCanary = new CopyOnWriteArrayList<>();
    private final List<String> ofStable = new CopyOnWriteArrayList<>();
    private Site.Group group;

    CanaryCase(Library library) {
        super("canary-" + library, 1);
        this.library = library;
    }

    @Override
    void prepare() throws Exception {
        admin().createTopic(name, partitions, TopicSettings.defaults());
        group = site.declare(name, 3);
        admin().setCanaryProperty(name, Canary.PROPERTY);
        startCanary();
        AutoCloseable stable = start("*", ofStable);
        sendPair(1);
        awaitFinished(2);
        close(stable);
        sendPair(2);
        eventually(() -> assertThat(ofCanary).contains("gray-2"));
        close();
    }

    @Override
    void verify() throws Exception {
        AutoCloseable canary = startCanary();
        sendPair(3);
        eventually(() -> assertThat(ofCanary).contains("gray-3"));
        start("*", ofStable);
        sendPair(4);
        awaitFinished(8);
        assertReceived(ofCanary, "gray-1", "gray-2", "gray-3", "gray-4");
        assertReceived(ofStable, "plain-1", "plain-2", "plain-3", "plain-4");
        ofStable.clear();
        close(canary);
        sendPair(5);
        awaitFinished(10);
        assertReceived(ofStable, "plain-5", "gray-5");
    }

    /** A classic group repeats from its offset when its members change. */
    private void assertReceived(List<String> received, String... expected) {
        assertThat(library == Library.CLASSIC ? received.stream().distinct().toList() : received)
                .containsExactlyInAnyOrder(expected);
    }

    private void awaitFinished(int count) throws Exception {
        awaitLedger(library == Library.CLASSIC ? Part.COMMITTED : Part.ACKNOWLEDGED, count, 0);
    }

    private AutoCloseable startCanary() throws Exception {
        AutoCloseable canary = start(Canary.FILTER, ofCanary);
        Canary.awaitListed(admin(), name);
        return canary;
    }

    private AutoCloseable start(String filter, List<String> received) throws Exception {
        return keep(library.start(site, new Member(group, Map.of(name, filter), Site.name("client"), received::add)));
    }

    private void sendPair(int number) throws Exception {
        send(message("plain-" + number));
        Message gray = message("gray-" + number);
        Canary.MARK.forEach(gray::putUserProperty);
        send(gray);
    }
}
