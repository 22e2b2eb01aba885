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
 * <p>The method takes the payload, a {@link MessageView}, or both. It returns nothing, which acknowledges the message, or
 * a {@link ConsumeResult}. If it throws, the message is retried. A message whose body cannot be converted is
 * dead-lettered without a call.
 *
 * <p>The method is called concurrently, but messages of one message group arrive one at a time and in order.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface RaftMqListener {
    /** The topics. An element may be a comma-separated list. */
    String[] topics();

    /** The consumer group. Each listener needs its own. */
    String group();

    /** The filter for all topics: {@code *}, tags such as {@code paid || shipped}, or {@code sql:} and a condition. */
    String filter() default "*";

    /** How the group's members divide the messages. */
    PushMode mode() default PushMode.SHARED;

    /** This instance's stable and unique name, which {@link PushMode#BROADCAST} requires. */
    String member() default "";

    /** Whether each whole partition is consumed in order, not only each message group. */
    boolean orderly() default false;

    /** The number of threads; by default {@code raftmq.listener.threads}. */
    String threads() default "";

    /** Where a new group starts: earliest, latest or an ISO-8601 instant; by default {@code raftmq.listener.start-from}. */
    String startFrom() default "";

    /** Raise it to change the topics or the filter in a rolling deployment. */
    String revision() default "0";
}
