package io.raftmq.broker.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.buffer.PooledByteBufAllocator;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The metrics of the JVM and the process. They are registered at the first scrape, because loading JMX would slow the start. */
final class JvmMetrics {
    private final MeterRegistry registry;
    private boolean registered;

    JvmMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    synchronized void register() {
        if (registered) {
            return;
        }
        registered = true;
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        // Micrometer's binder would miss the collections before the first scrape.
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            FunctionTimer.builder(
                            "jvm.gc.collection",
                            collector,
                            GarbageCollectorMXBean::getCollectionCount,
                            GarbageCollectorMXBean::getCollectionTime,
                            TimeUnit.MILLISECONDS)
                    .description("Garbage collections and their time")
                    .tag("gc", collector.getName())
                    .register(registry);
        }
        FunctionCounter.builder("process.cpu.seconds", ProcessHandle.current(), JvmMetrics::cpuSeconds)
                .description("User and system CPU time of the process")
                .register(registry);
        Gauge.builder("raftmq.net.direct.memory.bytes", JvmMetrics::pooledDirectBytes)
                .description("Direct memory in Netty's buffer pools")
                .register(registry);
    }

    private static double cpuSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1_000.0;
    }

    private static long pooledDirectBytes() {
        return Stream.of(ByteBufAllocator.DEFAULT, PooledByteBufAllocator.DEFAULT)
                .distinct()
                .mapToLong(each -> each instanceof ByteBufAllocatorMetricProvider pool
                        ? pool.metric().usedDirectMemory()
                        : 0)
                .sum();
    }
}
