package io.raftmq.spring;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.MessageView;
import io.raftmq.client.PushMode;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a bean's method consume messages. All text attributes accept <code>${...}</code> placeholders.
 *
 * <p>The method takes any of the payload, Spring's {@code Message<T>}, a {@link MessageView}, and parameters with
 * {@code @Header} or {@code @Headers}. It returns nothing, which acknowledges the message, or a {@link ConsumeResult}. With
 * {@code @SendTo} it returns a reply, or a payload for the topics named there. If it throws, the message is retried. A
 * message that cannot be converted is dead-lettered without a call.
 *
 * <p>The method is called concurrently, but messages of one message group arrive one at a time and in order.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface RaftMqListener {
    /** The topics. An element may be a comma-separated list. */
    String[] topics();

    /** The consumer group. Listeners of different topics may share one. */
    String group();

    /** The filter for all topics: {@code *}, tags such as {@code paid || shipped}, or {@code sql:} and a condition. */
    String filter() default "*";

    /** How the group's members divide the messages. */
    PushMode mode() default PushMode.SHARED;

    /** This instance's stable and unique name, which {@link PushMode#BROADCAST} requires. */
    String member() default "";

    /** Whether each whole partition is consumed in order, not only each message group. */
    boolean orderly() default false;

    /** How many messages of one message group may be started and not yet acknowledged. A crash repeats that many. */
    String messageGroupAckWindow() default "1";

    /** The number of threads; by default {@code raftmq.listener.threads}. */
    String threads() default "";

    /** Where a new group starts: earliest, latest or an ISO-8601 instant; by default {@code raftmq.listener.start-from}. */
    String startFrom() default "";

    /** Raise it to change the topics or the filter in a rolling deployment. */
    String revision() default "0";

    /** The name for {@link RaftMqListeners#pause}; by default the group. Listeners with the same id pause together. */
    String id() default "";

    /** With false, the listener is paused until {@link RaftMqListeners#resume} is called. */
    String autoStartup() default "true";

    /**
     * Whether each call gets several messages. Every parameter is then a list with an element per message, and the method
     * may return a {@code BatchResult}. That return type, a list of messages, or another batch attribute implies it.
     */
    boolean batch() default false;

    /** The most messages in a batch; 32 by default. */
    String batchSize() default "";

    /** How long the first message of a batch waits for more, such as {@code 200ms}; by default it does not wait. */
    String batchWait() default "";

    /** Exceptions that dead-letter the message at once, without asking the error handler. Subclasses and causes count. */
    Class<? extends Exception>[] nonRetryable() default {};

    /** The name of a {@link RaftMqErrorHandler} bean; by default the one that no listener names, if there is one. */
    String errorHandler() default "";
}
