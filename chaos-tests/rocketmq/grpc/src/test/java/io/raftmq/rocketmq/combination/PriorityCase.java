package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.GroupLedger.Part;
import io.raftmq.client.TopicSettings;
import org.apache.rocketmq.common.message.Message;

/** A backlog of classic messages keeps its priorities, and what was taken ahead of it does not come again. */
final class PriorityCase extends SurvivalCase {
    PriorityCase() {
        super("priority", 1);
    }

    @Override
    void prepare() throws Exception {
        admin().createTopic(name, partitions, TopicSettings.defaults());
        sendWithPriorities(0, 3, 9, 1, 7);
        assertThat(take(consumer(), 1)).containsExactly("9");
        awaitLedger(Part.ACKNOWLEDGED, 1, 4);
        close();
    }

    @Override
    void verify() throws Exception {
        sendWithPriorities(5);
        assertThat(take(consumer(), 5)).containsExactly("7", "5", "3", "1", "0");
        awaitLedger(Part.ACKNOWLEDGED, 6, 0);
    }

    private void sendWithPriorities(int... priorities) throws Exception {
        for (int priority : priorities) {
            Message message = message("" + priority);
            message.setPriority(priority);
            send(message);
        }
    }
}
