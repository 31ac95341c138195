/**
 * The sync protocol over an MQTT 5 broker: the device's transport, and the parts that gateways
 * share with it.
 */
@NullMarked
package dev.converge.edge.client.mqtt;

import org.jspecify.annotations.NullMarked;
