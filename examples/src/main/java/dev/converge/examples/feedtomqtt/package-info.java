/** Publishes the feed of final events to an MQTT broker, in order and exactly once. */
@NullMarked
package dev.converge.examples.feedtomqtt;

import org.jspecify.annotations.NullMarked;
