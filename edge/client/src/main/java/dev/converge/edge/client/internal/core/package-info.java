/**
 * The sync state machine, which manages a device's writes, states and connection. It is
 * deterministic and uses no clock, thread, socket or random source of its own. See {@link
 * dev.converge.edge.client.internal.core.DeviceSync#step}.
 */
@NullMarked
package dev.converge.edge.client.internal.core;

import org.jspecify.annotations.NullMarked;
