/**
 * A device's decisions about its writes, its states and its connection, without a clock, a thread,
 * a socket or chance: {@link dev.converge.edge.client.core.DeviceSync#step}.
 */
@NullMarked
package dev.converge.edge.client.core;

import org.jspecify.annotations.NullMarked;
