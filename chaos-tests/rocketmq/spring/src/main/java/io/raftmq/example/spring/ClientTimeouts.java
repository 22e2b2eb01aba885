package io.raftmq.example.spring;

import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.spring.support.DefaultRocketMQListenerContainer;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.stereotype.Component;

/**
 * Optional. The application fails to start if a client's first route request takes over 3 s, which includes loading the client's
 * classes. A busy machine needs longer, and the starter has no property for it.
 */
@Component
public class ClientTimeouts implements BeanPostProcessor {
    private static final int MILLIS = 30_000;

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof DefaultMQProducer producer) {
            producer.setMqClientApiTimeout(MILLIS);
        } else if (bean instanceof DefaultRocketMQListenerContainer container) {
            container.getConsumer().setMqClientApiTimeout(MILLIS);
        }
        return bean;
    }
}
