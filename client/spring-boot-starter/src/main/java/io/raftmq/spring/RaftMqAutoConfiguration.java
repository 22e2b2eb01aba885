package io.raftmq.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Provides the client, a producer, the template, listeners, transactions, and optionally health and metrics. */
@AutoConfiguration
@EnableConfigurationProperties(RaftMqProperties.class)
public class RaftMqAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    RaftMqClient raftMqClient(RaftMqProperties properties, ObjectProvider<RaftMqCustomizer> customizers) {
        ClientOptions.Builder options = properties.clientOptions();
        customizers.orderedStream().forEach(customizer -> customizer.client(options));
        return RaftMqClient.connect(options.build());
    }

    @Bean
    @ConditionalOnMissingBean
    Producer raftMqProducer(
            RaftMqClient client, RaftMqProperties properties, ObjectProvider<RaftMqCustomizer> customizers) {
        return client.producer(producerOptions(properties, customizers));
    }

    private static ProducerOptions producerOptions(
            RaftMqProperties properties, ObjectProvider<RaftMqCustomizer> customizers) {
        ProducerOptions.Builder options = properties.producer().options();
        customizers.orderedStream().forEach(customizer -> customizer.producer(options));
        return options.build();
    }

    @Bean
    @ConditionalOnMissingBean
    PayloadConverter raftMqPayloadConverter(ObjectProvider<ObjectMapper> mapper) {
        return new JsonPayloadConverter(mapper.getIfUnique(() -> new ObjectMapper().findAndRegisterModules()));
    }

    @Bean
    @ConditionalOnMissingBean
    RaftMqTemplate raftMqTemplate(Producer producer, PayloadConverter converter, TransactionProducers transactions) {
        return new RaftMqTemplate(producer, converter, transactions::get);
    }

    @Bean
    TransactionProducers raftMqTransactionProducers(
            ConfigurableListableBeanFactory beans,
            RaftMqClient client,
            RaftMqProperties properties,
            ObjectProvider<RaftMqCustomizer> customizers,
            PayloadConverter converter) {
        return new TransactionProducers(
                beans,
                client,
                properties.transaction(),
                producerOptions(properties, customizers),
                customizers.orderedStream().toList(),
                converter);
    }

    @Bean
    RaftMqListeners raftMqListeners(
            ConfigurableListableBeanFactory beans,
            RaftMqClient client,
            RaftMqProperties properties,
            ObjectProvider<RaftMqCustomizer> customizers,
            ObjectProvider<ListenerObserver> metrics,
            PayloadConverter converter) {
        List<RaftMqCustomizer> ordered = customizers.orderedStream().toList();
        ListenerObserver observer = metrics.getIfAvailable(() -> (group, topic, outcome, nanos) -> {});
        return new RaftMqListeners(
                client,
                properties.listener().autoStartup(),
                () -> AnnotatedMethod.findAll(beans, RaftMqListener.class, MessageView.class).stream()
                        .map(method -> new MethodListener(method, properties.listener(), ordered, converter, observer))
                        .toList());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
    static class HealthConfiguration {
        @Bean
        @ConditionalOnEnabledHealthIndicator("raftmq")
        @ConditionalOnMissingBean(name = "raftmqHealthIndicator")
        HealthIndicator raftmqHealthIndicator(
                RaftMqClient client, RaftMqProperties properties, ObjectProvider<RaftMqListeners> listeners) {
            return new RaftMqHealthIndicator(
                    client,
                    properties.healthTimeout(),
                    () -> listeners.stream()
                            .flatMap(each -> each.supersededGroups().stream())
                            .toList());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetricsConfiguration {
        @Bean
        RaftMqMetrics raftMqMetrics() {
            return new RaftMqMetrics();
        }
    }
}
