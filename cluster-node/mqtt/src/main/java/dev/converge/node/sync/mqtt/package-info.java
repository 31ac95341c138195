/** The gateway as a client of an MQTT 5 broker; see {@code docs/mqtt.md}. */
@NullMarked
package dev.converge.node.sync.mqtt;

import org.jspecify.annotations.NullMarked;
