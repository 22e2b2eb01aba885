package io.raftmq.simulation.scheduler;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import sun.misc.Unsafe;

/** Real waits and access to the internals of JDK 25. The agent opens the packages that this needs. */
@SuppressWarnings("removal") // sun.misc.Unsafe
public final class Jdk {
    /** A simulated thread may hold the monitor of System.err. */
    static final PrintStream STANDARD_ERROR =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

    private static final Unsafe UNSAFE = (Unsafe) read(field("sun.misc.Unsafe", "theUnsafe"), null);
    private static final long INTERRUPTED = UNSAFE.objectFieldOffset(field("java.lang.Thread", "interrupted"));
    private static final long DESCRIPTOR = UNSAFE.objectFieldOffset(field("java.io.FileDescriptor", "fd"));
    private static final Map<String, Method> NATIVES = new ConcurrentHashMap<>();

    private Jdk() {}

    public static void park(boolean absolute, long time) {
        UNSAFE.park(absolute, time);
    }

    public static void unpark(Object thread) {
        UNSAFE.unpark(thread);
    }

    /** One real wait on a monitor that the caller holds. */
    static void waitOn(Object monitor) {
        try {
            monitor.wait();
        } catch (InterruptedException e) {
            // The scheduler has recorded the interrupt, and delivers it with the thread's next turn.
        }
    }

    static void awaitDeath(Thread thread) {
        synchronized (thread) {
            while (thread.isAlive()) {
                waitOn(thread);
            }
        }
    }

    static boolean clearInterrupt(Thread thread) {
        boolean was = UNSAFE.getBooleanVolatile(thread, INTERRUPTED);
        if (was) {
            UNSAFE.putBooleanVolatile(thread, INTERRUPTED, false);
        }
        return was;
    }

    /** Unlike {@code Thread.interrupt}, this closes no channel. */
    static void setInterrupt(Thread thread) {
        UNSAFE.putBooleanVolatile(thread, INTERRUPTED, true);
    }

    public static int number(FileDescriptor descriptor) {
        return UNSAFE.getInt(descriptor, DESCRIPTOR);
    }

    public static void setNumber(FileDescriptor descriptor, int number) {
        UNSAFE.putInt(descriptor, DESCRIPTOR, number);
    }

    public static long getLong(long address) {
        return UNSAFE.getLong(address);
    }

    public static void putInt(long address, int value) {
        UNSAFE.putInt(address, value);
    }

    public static byte[] copyFrom(long address, int length) {
        byte[] bytes = new byte[length];
        UNSAFE.copyMemory(null, address, bytes, Unsafe.ARRAY_BYTE_BASE_OFFSET, length);
        return bytes;
    }

    public static void copyTo(long address, byte[] bytes, int offset, int length) {
        UNSAFE.copyMemory(bytes, (long) Unsafe.ARRAY_BYTE_BASE_OFFSET + offset, null, address, length);
    }

    /** Sets a static field, even a final one. */
    public static void overwrite(Field field, long value) {
        UNSAFE.putLong(UNSAFE.staticFieldBase(field), UNSAFE.staticFieldOffset(field), value);
    }

    public static void overwrite(Field field, boolean value) {
        UNSAFE.putBoolean(UNSAFE.staticFieldBase(field), UNSAFE.staticFieldOffset(field), value);
    }

    public static Field field(String type, String name) {
        try {
            Field field = Class.forName(type).getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    public static Object read(Field field, @Nullable Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw unsupported(e);
        }
    }

    /** Calls a static native method of a class in {@code sun.nio.ch}. */
    public static Object callNative(String type, String name, Object... arguments) throws IOException {
        try {
            return NATIVES.computeIfAbsent(type + "." + name, key -> findNative(type, name))
                    .invoke(null, arguments);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw unsupported(e);
        }
    }

    private static Method findNative(String type, String name) {
        try {
            for (Method method : Class.forName("sun.nio.ch." + type).getDeclaredMethods()) {
                if (method.getName().equals(name) && Modifier.isNative(method.getModifiers())) {
                    method.setAccessible(true);
                    return method;
                }
            }
            throw new NoSuchMethodException(type + "." + name);
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    private static LinkageError unsupported(Exception cause) {
        return new LinkageError("The simulation does not know the internals of this JDK", cause);
    }
}
