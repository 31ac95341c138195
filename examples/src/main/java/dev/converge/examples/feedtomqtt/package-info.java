/** The feed of final events, copied to an MQTT broker in order and once. */
@NullMarked
package dev.converge.examples.feedtomqtt;

import org.jspecify.annotations.NullMarked;
