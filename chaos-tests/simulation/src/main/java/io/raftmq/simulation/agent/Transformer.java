package io.raftmq.simulation.agent;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Decides which classes are rewritten, and how. */
final class Transformer implements ClassFileTransformer {
    /** Classes of the JDK that read a clock, wait, draw random numbers or use sockets. */
    private static final String[] JDK_CALLS = {
        "java/io/File$TempDirectory",
        "java/net/Socks",
        "java/nio/file/TempFileHelper",
        "java/security/SecureRandom",
        "java/time/Clock",
        "java/util/Date",
        "java/util/GregorianCalendar",
        "java/util/ImmutableCollections$", // only to discard compiled code that contains the old salt
        "java/util/Random",
        "java/util/concurrent/",
        "jdk/internal/util/random/",
        "sun/nio/ch/",
        "sun/security/ssl/",
        "sun/util/locale/provider/CalendarProviderImpl"
    };

    /** Those that also wait inside a monitor. */
    private static final String[] JDK_MONITORS = {
        "java/io/Piped",
        "java/util/Timer",
        "java/util/concurrent/TimeUnit",
        "jdk/internal/net/http/",
        "sun/net/httpserver/",
        "sun/net/www/http/",
        "sun/net/www/protocol/http/",
        "sun/nio/ch/SelectorImpl"
    };

    /** Surefire keeps real time. The others are large, and never wait. */
    private static final String[] UNCHANGED = {
        "org/apache/maven/",
        "com/fasterxml/",
        "com/google/protobuf/",
        "jdk/",
        "net/bytebuddy/",
        "org/assertj/",
        "picocli/"
    };

    private final Replacements replacements;

    Transformer(Replacements replacements) {
        this.replacements = replacements;
    }

    void install(Instrumentation jvm) throws IOException, UnmodifiableClassException {
        // The JVM does not transform the classes that a transformer itself loads, so load them first.
        try (InputStream sample = Objects.requireNonNull(Thread.class.getResourceAsStream("Thread.class"))) {
            rewrite(sample.readAllBytes(), true);
        }
        jvm.addTransformer(this, true);
        List<Class<?>> loaded = new ArrayList<>();
        for (Class<?> type : jvm.getAllLoadedClasses()) {
            if (jvm.isModifiableClass(type) && isRewrittenJdkClass(Type.getInternalName(type))) {
                loaded.add(type);
            }
        }
        jvm.retransformClasses(loaded.toArray(new Class<?>[0]));
    }

    @Override
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader,
            @Nullable String name,
            Class<?> redefined,
            ProtectionDomain domain,
            byte[] bytes) {
        boolean jdk = loader == null || loader == ClassLoader.getPlatformClassLoader();
        if (name == null || (jdk ? !isRewrittenJdkClass(name) : startsWithAny(name, UNCHANGED))) {
            return null;
        }
        try {
            return rewrite(bytes, !jdk || startsWithAny(name, JDK_MONITORS));
        } catch (RuntimeException | LinkageError e) {
            // The JVM would ignore the exception, and the class would silently keep real time.
            new IllegalStateException("The simulation cannot rewrite " + name, e).printStackTrace();
            Runtime.getRuntime().halt(3);
            throw e;
        }
    }

    private byte @Nullable [] rewrite(byte[] bytes, boolean monitors) {
        ClassReader reader = new ClassReader(bytes);
        String type = reader.getClassName();
        String parent = String.valueOf(reader.getSuperName());
        if (parent.contains("/protobuf/GeneratedMessage")) {
            return null;
        }
        int version = reader.readUnsignedShort(6);
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] exceptions) {
                        boolean locks = monitors && MonitorRewriter.replacesLock(access, version);
                        MethodVisitor code = super.visitMethod(
                                locks ? access & ~Opcodes.ACC_SYNCHRONIZED : access,
                                name,
                                descriptor,
                                signature,
                                exceptions);
                        code = new HookInserter(
                                new CallRewriter(code, type, parent, replacements), type, parent, name, descriptor);
                        return monitors ? new MonitorRewriter(code, type, access, version) : code;
                    }
                },
                0);
        return writer.toByteArray();
    }

    private static boolean isRewrittenJdkClass(String name) {
        return name.equals(HookInserter.THREAD) || startsWithAny(name, JDK_CALLS) || startsWithAny(name, JDK_MONITORS);
    }

    private static boolean startsWithAny(String name, String[] prefixes) {
        for (String prefix : prefixes) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
