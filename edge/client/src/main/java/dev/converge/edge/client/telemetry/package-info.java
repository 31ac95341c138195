/**
 * A durable log of telemetry readings on a device, and its upload to the cluster. Start with {@link
 * dev.converge.edge.client.telemetry.EdgeTelemetry}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.edge.client.telemetry;

import org.jspecify.annotations.NullMarked;
