/** The device's transport for the sync protocol over an MQTT 5 broker. */
@NullMarked
package dev.converge.edge.client.internal.mqtt;

import org.jspecify.annotations.NullMarked;
