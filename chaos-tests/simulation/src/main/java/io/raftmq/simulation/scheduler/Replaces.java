package io.raftmq.simulation.scheduler;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a static method that is called instead of the method with the same name and parameters. If that is an instance method, the
 * receiver is an additional first parameter.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Replaces {
    /** The internal name of the class that the call names. */
    String value();

    /** Limits the replacement to calling classes whose internal name starts like this. */
    String in() default "";
}
