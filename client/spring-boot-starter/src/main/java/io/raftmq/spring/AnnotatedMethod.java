package io.raftmq.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A bean's annotated method, whose parameters are at most one payload and a context object such as the message. */
final class AnnotatedMethod<A extends Annotation> {
    private final ConfigurableListableBeanFactory beans;
    private final A annotation;
    private final String name;
    private final Object bean;
    private final Method method;
    private final Class<?> contextType;
    private final @Nullable Type payloadType;

    private AnnotatedMethod(
            ConfigurableListableBeanFactory beans,
            Object bean,
            Class<?> beanType,
            Method declared,
            A annotation,
            Class<?> contextType) {
        this.beans = beans;
        this.bean = bean;
        this.annotation = annotation;
        this.contextType = contextType;
        name = "@" + annotation.annotationType().getSimpleName() + " " + beanType.getName() + "." + declared.getName();
        method = AopUtils.selectInvocableMethod(declared, bean.getClass()); // through the proxy, if there is one
        ReflectionUtils.makeAccessible(method);
        if (AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers())) {
            throw invalid("it must not be final, because its bean is proxied");
        }
        List<Type> payloads = Arrays.stream(declared.getGenericParameterTypes())
                .filter(type -> !type.equals(contextType))
                .map(type -> GenericTypeResolver.resolveType(type, beanType))
                .toList();
        if (payloads.size() > 1 || declared.getParameterCount() == 0) {
            throw invalid("its parameters must be a payload, a " + contextType.getSimpleName() + ", or both");
        }
        payloadType = payloads.isEmpty() ? null : payloads.get(0);
    }

    /** Finds the annotated methods of all beans, and creates those beans if they are lazy. */
    static <A extends Annotation> List<AnnotatedMethod<A>> findAll(
            ConfigurableListableBeanFactory beans, Class<A> annotationType, Class<?> contextType) {
        List<AnnotatedMethod<A>> found = new ArrayList<>();
        for (String beanName : beans.getBeanNamesForType(Object.class, false, false)) {
            Class<?> target = ScopedProxyUtils.isScopedTarget(beanName)
                    ? null
                    : AutoProxyUtils.determineTargetClass(beans, beanName);
            if (target == null || target.getName().startsWith("org.springframework.")) {
                continue;
            }
            Class<?> type = ClassUtils.getUserClass(target);
            annotated(type, annotationType)
                    .forEach((method, annotation) -> found.add(new AnnotatedMethod<>(
                            beans, beans.getBean(beanName), type, method, annotation, contextType)));
        }
        return found;
    }

    private static <A extends Annotation> Map<Method, A> annotated(Class<?> type, Class<A> annotationType) {
        MethodIntrospector.MetadataLookup<A> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, annotationType);
        try {
            return MethodIntrospector.selectMethods(type, lookup);
        } catch (IllegalStateException | LinkageError e) {
            // Libraries have beans whose methods mention classes of absent optional dependencies.
            LoggerFactory.getLogger(AnnotatedMethod.class).debug("the methods of {} cannot be read", type, e);
            return Map.of();
        }
    }

    A annotation() {
        return annotation;
    }

    boolean returnsVoid() {
        return method.getReturnType() == void.class;
    }

    void requireReturnType(Class<?>... allowed) {
        if (!List.of(allowed).contains(method.getReturnType())) {
            throw invalid("it must return "
                    + Arrays.stream(allowed).map(Class::getSimpleName).collect(Collectors.joining(" or ")));
        }
    }

    /** Replaces the placeholders in an attribute. */
    String resolve(String attribute) {
        return Objects.requireNonNullElse(beans.resolveEmbeddedValue(attribute), "")
                .strip();
    }

    /** Replaces the placeholders in a list attribute, and splits its elements at commas. */
    List<String> resolve(String[] attribute) {
        return Arrays.stream(attribute)
                .flatMap(element -> Arrays.stream(resolve(element).split(",")))
                .map(String::strip)
                .toList();
    }

    /** Returns null if the method takes no payload. */
    @Nullable
    Object payload(PayloadConverter converter, byte[] body) {
        return payloadType == null ? null : converter.fromBody(body, payloadType);
    }

    /** Calls the method. A checked exception is wrapped. */
    @Nullable
    Object invoke(@Nullable Object payload, Object context) {
        Object[] arguments = Arrays.stream(method.getParameterTypes())
                .map(type -> type.equals(contextType) ? context : payload)
                .toArray();
        try {
            return method.invoke(bean, arguments);
        } catch (InvocationTargetException e) {
            Throwable thrown = e.getTargetException();
            if (thrown instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            if (thrown instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException(thrown);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(name + " is not accessible", e);
        }
    }

    IllegalStateException invalid(String reason) {
        return new IllegalStateException(name + " is invalid: " + reason);
    }

    /** Runs a step of this method's setup, and names the method if that fails. */
    <T> T setUp(Supplier<T> step) {
        try {
            return step.get();
        } catch (RuntimeException e) {
            throw new IllegalStateException(name + " cannot start: " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
