/** Tracing with OpenTelemetry. This package is public API, and needs {@code opentelemetry-api} on the class path. */
@NullMarked
package io.raftmq.client.otel;

import org.jspecify.annotations.NullMarked;
