/**
 * The gateway as a client of an MQTT 5 broker; see {@code docs/telemetry.md#mqtt}.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.sync.mqtt;

import org.jspecify.annotations.NullMarked;
