package io.raftmq.example.boot;

import io.raftmq.spring.RaftMqListener;
import io.raftmq.spring.RaftMqListeners;
import io.raftmq.spring.RaftMqTemplate;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** A slow listener, which finishes only after the application has begun to shut down, and then still sends. */
@Component
@Profile("reports")
public class Reports {
    private final RaftMqTemplate template;
    private final RaftMqListeners listeners;

    Reports(RaftMqTemplate template, RaftMqListeners listeners) {
        this.template = template;
        this.listeners = listeners;
    }

    @RaftMqListener(topics = "report-requests", group = "reports")
    void report(String name) throws InterruptedException {
        System.out.println("writing " + name);
        while (listeners.isRunning()) {
            Thread.sleep(20);
        }
        Thread.sleep(200);
        template.send("reports", name + " is done");
    }
}
