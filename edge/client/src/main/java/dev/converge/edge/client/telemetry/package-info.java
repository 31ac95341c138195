/**
 * A device's durable log of readings, and its upload. Begin with {@link
 * dev.converge.edge.client.telemetry.EdgeTelemetry}.
 */
@NullMarked
package dev.converge.edge.client.telemetry;

import org.jspecify.annotations.NullMarked;
