/**
 * The API for defining a replicated entity, independent of where it runs: its commands, events and
 * states ({@link dev.converge.pekko.ReplicatedEntity}), its name and codecs ({@link
 * dev.converge.pekko.EntityType}), and the interface for sending requests to it ({@link
 * dev.converge.pekko.EntityRef}), with responses, consistency levels and exceptions. The actors
 * that host entities on a node are in {@code converge-runtime}, in packages of the same name.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.pekko;

import org.jspecify.annotations.NullMarked;
