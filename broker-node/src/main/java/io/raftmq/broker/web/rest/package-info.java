/**
 * The HTTP API under {@code /api/v1}. Each {@link io.raftmq.broker.web.rest.Operation} declares its parameters and response once. The
 * declaration refuses bad input and generates the OpenAPI document, and tests check real responses against that document.
 */
@NullMarked
package io.raftmq.broker.web.rest;

import org.jspecify.annotations.NullMarked;
