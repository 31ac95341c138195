/** The connection to an MQTT 5 broker, which devices and nodes share. */
@NullMarked
package dev.converge.edge.internal.mqtt;

import org.jspecify.annotations.NullMarked;
