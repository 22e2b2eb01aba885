package io.raftmq.rocketmq;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/**
 * The shipped jars in a class loader that all nodes and commands of this JVM share. RocketMQ's clients need other versions of Netty
 * and Protobuf, so these jars are not on the class path, and are called by reflection.
 */
final class BrokerLoader {
    private static ClassLoader loader;

    private BrokerLoader() {}

    static synchronized ClassLoader get() {
        if (loader == null) {
            try {
                loader = open();
                inside(BrokerLoader::configureLogging);
                call(type("io.raftmq.broker.net.PortTls"), "configureProcess");
            } catch (IOException e) {
                throw new AssertionError("cannot read " + Broker.lib(), e);
            }
        }
        return loader;
    }

    private static ClassLoader open() throws IOException {
        List<URL> path = new ArrayList<>();
        try (var jars = Files.list(Broker.lib())) {
            for (Path jar : jars.sorted().toList()) {
                path.add(jar.toUri().toURL());
            }
        }
        ClassLoader opened = new Jars(path.toArray(URL[]::new));
        opened.setDefaultAssertionStatus(true);
        return opened;
    }

    /** Also finds raft-store's test classes, which check its private state. Their resources would replace the shipped ones. */
    private static final class Jars extends URLClassLoader {
        private static final Path CHECKERS = Broker.DEPLOY.resolveSibling("raft-store/target/test-classes");

        static {
            registerAsParallelCapable();
        }

        Jars(URL[] jars) {
            super("broker", jars, ClassLoader.getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            String file = name.replace('.', '/') + ".class";
            if (!name.startsWith("io.raftmq.store.") || findResource(file) != null) {
                return super.findClass(name);
            }
            try {
                byte[] code = Files.readAllBytes(CHECKERS.resolve(file));
                return defineClass(name, code, 0, code.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    /** Keeps the shipped levels, filters and format. The appender's setter would close standard output. */
    private static Object configureLogging() throws ReflectiveOperationException {
        Object root = call(type("org.slf4j.LoggerFactory"), "getLogger", "ROOT");
        Field output = type("ch.qos.logback.core.OutputStreamAppender").getDeclaredField("outputStream");
        output.setAccessible(true);
        output.set(call(root, "getAppender", "LINES"), BrokerLog.OUTPUT);
        return call(type("io.raftmq.broker.monitor.log.GrpcLibraryLog"), "logOnlyErrors");
    }

    /** Runs the work with this context class loader, which the threads that it starts inherit. */
    static <T> T inside(Callable<T> work) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(get());
        try {
            return work.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    static Class<?> type(String name) {
        try {
            return get().loadClass(name);
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }

    static Object create(String type, Object... arguments) {
        for (Constructor<?> constructor : type(type).getDeclaredConstructors()) {
            if (accepts(constructor.getParameterTypes(), arguments)) {
                constructor.setAccessible(true);
                return unwrap(() -> constructor.newInstance(arguments));
            }
        }
        throw new AssertionError(type + " has no such constructor");
    }

    /** Calls a public method, which is static if the target is a class. */
    static Object call(Object target, String name, Object... arguments) {
        Class<?> type = target instanceof Class<?> given ? given : target.getClass();
        for (Method method : type.getMethods()) {
            if (method.getName().equals(name) && accepts(method.getParameterTypes(), arguments)) {
                return unwrap(() -> method.invoke(target, arguments));
            }
        }
        throw new AssertionError(type + " has no such method " + name);
    }

    private static boolean accepts(Class<?>[] types, Object[] arguments) {
        return types.length == arguments.length
                && IntStream.range(0, types.length).allMatch(i -> types[i].isInstance(arguments[i]));
    }

    private static Object unwrap(Callable<?> invocation) {
        try {
            return invocation.call();
        } catch (Exception e) {
            throw new AssertionError(e instanceof InvocationTargetException ? e.getCause() : e);
        }
    }
}
