package io.raftmq.simulation.agent;

import io.raftmq.simulation.scheduler.Replaces;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** The index of the methods annotated with {@link Replaces}. */
final class Replacements {
    private record Entry(String owner, String caller, String instanceDescriptor, Handle hook) {}

    private final Map<String, List<Entry>> byName = new HashMap<>();

    Replacements(Class<?>... hooks) throws ClassNotFoundException {
        for (Class<?> type : hooks) {
            Class.forName(type.getName()); // initialized before the JDK's classes call it
            for (Method method : type.getDeclaredMethods()) {
                Replaces replaces = method.getAnnotation(Replaces.class);
                if (replaces != null) {
                    String descriptor = Type.getMethodDescriptor(method);
                    Handle hook = new Handle(
                            Opcodes.H_INVOKESTATIC, Type.getInternalName(type), method.getName(), descriptor, false);
                    String withoutReceiver = descriptor.replaceFirst("^\\(L[^;]+;", "(");
                    byName.computeIfAbsent(method.getName(), name -> new ArrayList<>())
                            .add(new Entry(replaces.value(), replaces.in(), withoutReceiver, hook));
                }
            }
        }
    }

    @Nullable
    Handle find(String caller, boolean isStatic, String owner, String name, String descriptor) {
        for (Entry entry : byName.getOrDefault(name, List.of())) {
            if (entry.owner().equals(owner)
                    && caller.startsWith(entry.caller())
                    && descriptor.equals(isStatic ? entry.hook().getDesc() : entry.instanceDescriptor())) {
                return entry.hook();
            }
        }
        return null;
    }
}
