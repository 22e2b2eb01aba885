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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.SynthesizingMethodParameter;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A bean's annotated method, and its attributes' placeholders. */
final class AnnotatedMethod<A extends Annotation> {
    private final ConfigurableListableBeanFactory beans;
    private final A annotation;
    private final String name;
    private final Object bean;
    private final Method method;
    private final Method declared;
    private final Class<?> beanType;

    private AnnotatedMethod(
            ConfigurableListableBeanFactory beans, Object bean, Class<?> beanType, Method declared, A annotation) {
        this.beans = beans;
        this.bean = bean;
        this.annotation = annotation;
        this.declared = declared;
        this.beanType = beanType;
        name = "@" + annotation.annotationType().getSimpleName() + " " + beanType.getName() + "." + declared.getName();
        method = AopUtils.selectInvocableMethod(declared, bean.getClass()); // through the proxy, if there is one
        ReflectionUtils.makeAccessible(method);
        if (AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers())) {
            throw invalid("it must not be final, because its bean is proxied");
        }
    }

    /** Finds the annotated methods of all beans, and creates those beans if they are lazy. */
    static <A extends Annotation> List<AnnotatedMethod<A>> findAll(
            ConfigurableListableBeanFactory beans, Class<A> annotationType) {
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
                    .forEach((method, annotation) ->
                            found.add(new AnnotatedMethod<>(beans, beans.getBean(beanName), type, method, annotation)));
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

    /** Returns another annotation of the method, or null. */
    <B extends Annotation> @Nullable B find(Class<B> type) {
        return AnnotatedElementUtils.findMergedAnnotation(declared, type);
    }

    /** Whether Spring hands calls of the method to an executor. */
    boolean isAsync() {
        return AopUtils.isAopProxy(bean)
                && (find(Async.class) != null || AnnotatedElementUtils.hasAnnotation(beanType, Async.class));
    }

    Class<?> returnType() {
        return GenericTypeResolver.resolveReturnType(declared, beanType);
    }

    List<MethodParameter> parameters() {
        return IntStream.range(0, declared.getParameterCount())
                .<MethodParameter>mapToObj(index -> new SynthesizingMethodParameter(declared, index))
                .toList();
    }

    /** Returns a parameter's type, with the bean's type arguments filled in. */
    Type typeOf(MethodParameter parameter) {
        return GenericTypeResolver.resolveType(parameter.getGenericParameterType(), beanType);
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

    /** Calls the method, and throws what it throws. */
    @Nullable
    Object invoke(List<?> arguments) throws Exception {
        try {
            return method.invoke(bean, arguments.toArray());
        } catch (InvocationTargetException e) {
            if (e.getTargetException() instanceof Error error) {
                throw error;
            }
            throw e.getTargetException() instanceof Exception thrown ? thrown : e;
        }
    }

    static RuntimeException unchecked(Exception thrown) {
        return thrown instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(thrown);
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
