package io.raftmq.embedded;

import io.raftmq.embedded.internal.Broker;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Loads the broker from the jars that are packed inside this artifact. The broker sees the JDK and the {@link #SHARED}
 * packages of the application, and the application sees nothing of the broker.
 */
final class BrokerClassLoader extends ClassLoader {
    private static final String ARCHIVE = "broker.zip";
    /** Its classes take precedence. It is not searched for resources, so raft-store still verifies JRaft's own jar. */
    private static final String BRIDGE = "bridge.jar";

    private static final List<String> SHARED =
            List.of("org.slf4j.", "org.rocksdb.", Broker.class.getPackageName() + ".");

    static {
        registerAsParallelCapable();
    }

    private final List<JarFile> classJars = new ArrayList<>();
    private final List<JarFile> resourceJars = new ArrayList<>();

    BrokerClassLoader() throws IOException {
        // Only SHARED is delegated to this parent. Log4j follows it to find the application's logger context.
        super("raftmq-embedded", Broker.class.getClassLoader());
        // An application's tests run with -ea, and should get the broker as in production. -ea:io.raftmq... still
        // applies.
        setDefaultAssertionStatus(false);
        InputStream archive = BrokerClassLoader.class.getResourceAsStream(ARCHIVE);
        if (archive == null) {
            throw new IOException(ARCHIVE + " is missing from raftmq-embedded; use the jar that mvn package builds");
        }
        try (ZipInputStream jars = new ZipInputStream(new BufferedInputStream(archive, 1 << 16))) {
            for (ZipEntry entry = jars.getNextEntry(); entry != null; entry = jars.getNextEntry()) {
                JarFile jar = open(jars);
                if (entry.getName().equals(BRIDGE)) {
                    classJars.add(jar);
                } else {
                    resourceJars.add(jar);
                }
            }
        }
        classJars.addAll(resourceJars);
    }

    /** The temporary file is deleted as it is opened, so that not even a killed JVM leaves it behind. */
    private static JarFile open(InputStream content) throws IOException {
        Path file = Files.createTempFile("raftmq-embedded", ".jar");
        try {
            try (var out = Files.newOutputStream(file)) {
                content.transferTo(out);
            }
            return new JarFile(file.toFile(), false, ZipFile.OPEN_READ | ZipFile.OPEN_DELETE, Runtime.version());
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (SHARED.stream().anyMatch(name::startsWith)) {
            return Class.forName(name, false, getParent());
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded == null) {
                loaded = definePacked(name);
            }
            return loaded != null ? loaded : getPlatformClassLoader().loadClass(name);
        }
    }

    private @Nullable Class<?> definePacked(String name) throws ClassNotFoundException {
        String path = name.replace('.', '/') + ".class";
        for (JarFile jar : classJars) {
            JarEntry entry = jar.getJarEntry(path);
            if (entry != null) {
                try (InputStream in = jar.getInputStream(entry)) {
                    byte[] bytes = in.readAllBytes();
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        }
        return null;
    }

    @Override
    public @Nullable URL getResource(String name) {
        try {
            Enumeration<URL> all = getResources(name);
            return all.hasMoreElements() ? all.nextElement() : null;
        } catch (IOException e) {
            return null;
        }
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        List<URL> found = new ArrayList<>();
        for (int i = 0; i < resourceJars.size(); i++) {
            JarFile jar = resourceJars.get(i);
            JarEntry entry = jar.getJarEntry(name);
            if (entry != null) {
                found.add(new URL("raftmq-embedded", "", -1, "/" + i + "/" + name, new EntryHandler(jar, entry)));
            }
        }
        return Collections.enumeration(found);
    }

    private static final class EntryHandler extends URLStreamHandler {
        private final JarFile jar;
        private final JarEntry entry;

        EntryHandler(JarFile jar, JarEntry entry) {
            this.jar = jar;
            this.entry = entry;
        }

        @Override
        protected URLConnection openConnection(URL address) {
            return new URLConnection(address) {
                @Override
                public void connect() {}

                @Override
                public InputStream getInputStream() throws IOException {
                    return jar.getInputStream(entry);
                }
            };
        }
    }
}
