/**
 * The unit of replication: an event with its metadata. A dot identifies the event, a timestamp and
 * a causal context order it, and a hash protects its integrity.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.engine.event;

import org.jspecify.annotations.NullMarked;
