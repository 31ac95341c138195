/**
 * The Java client for the HTTP API. Start with {@link dev.converge.client.ConvergeClient}. Writes
 * carry idempotency keys, so that the client can retry them without applying them twice.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.client;

import org.jspecify.annotations.NullMarked;
