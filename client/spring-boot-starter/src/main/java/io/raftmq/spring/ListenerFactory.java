package io.raftmq.spring;

import io.raftmq.client.MessageView;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.Replier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.function.SingletonSupplier;

/** Finds the application's listener methods, checks them, and builds a container for each. */
record ListenerFactory(
        ConfigurableListableBeanFactory beans,
        RaftMqClient client,
        RaftMqProperties.ListenerProperties defaults,
        List<RaftMqCustomizer> customizers,
        PayloadConverter converter,
        Supplier<Replier> replier,
        ListenerObserver observer,
        Observations observations) {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerFactory.class);

    List<ListenerContainer> createAll() {
        List<AnnotatedMethod<RaftMqListener>> methods = AnnotatedMethod.findAll(beans, RaftMqListener.class);
        List<String> defaultHandlers = new ArrayList<>(List.of(beans.getBeanNamesForType(RaftMqErrorHandler.class)));
        for (var method : methods) {
            String named = method.resolve(method.annotation().errorHandler());
            defaultHandlers.remove(named);
            defaultHandlers.removeAll(List.of(beans.getAliases(named)));
        }
        List<ListenerContainer> containers = new ArrayList<>();
        for (var method : methods) {
            if (method.isAsync()) {
                LoggerFactory.getLogger(ListenerFactory.class)
                        .warn(
                                "{} is @Async, so its messages are acknowledged before they are processed, and lost if it fails; remove @Async, since listeners have their own threads",
                                method);
            }
            ListenerContainer container = create(method, errorHandler(method, defaultHandlers));
            for (ListenerContainer other : containers) {
                ListenerOptions.conflict(container.options(), other.options()).ifPresent(reason -> {
                    throw method.invalid(
                            "it shares group " + other.options().group() + " with " + other + ", but " + reason);
                });
            }
            containers.add(container);
        }
        return List.copyOf(containers);
    }

    private RaftMqErrorHandler errorHandler(AnnotatedMethod<RaftMqListener> method, List<String> defaultHandlers) {
        String named = method.resolve(method.annotation().errorHandler());
        List<String> candidates = named.isEmpty() ? defaultHandlers : List.of(named);
        if (candidates.size() > 1) {
            throw method.invalid("set errorHandler to one of " + candidates);
        }
        return candidates.isEmpty()
                ? (message, failure) -> null
                : method.setUp(() -> beans.getBean(candidates.get(0), RaftMqErrorHandler.class));
    }

    private ListenerContainer create(AnnotatedMethod<RaftMqListener> method, RaftMqErrorHandler handler) {
        if (method.find(Async.class) != null) {
            LOG.warn(
                    "{} is @Async: its messages are acknowledged before they are processed, and never retried", method);
        }
        PushConsumerOptions options = method.setUp(() -> ListenerOptions.of(method, defaults, customizers));
        Supplier<RaftMqTemplate> template = SingletonSupplier.of(() -> beans.getBean(RaftMqTemplate.class));
        MethodListener listener = new MethodListener(
                method,
                options.group(),
                new Arguments(method, converter, MessageView.class, ListenerOptions.isBatch(method)),
                new ListenerResults(method, converter, template, replier),
                new ListenerErrors(method, handler),
                observer,
                observations);
        return new ListenerContainer(client, method, options, listener);
    }
}
