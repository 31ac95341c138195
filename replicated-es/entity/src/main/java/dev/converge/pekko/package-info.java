/**
 * The definition of a replicated entity, wherever it runs: its commands, events and states ({@link
 * dev.converge.pekko.ReplicatedEntity}), their names and bytes ({@link
 * dev.converge.pekko.EntityType}), and how it is asked ({@link dev.converge.pekko.EntityRef}), with
 * answers, levels and errors. The actors that keep entities at a node are in {@code
 * converge-pekko}, in packages of the same name.
 */
@NullMarked
package dev.converge.pekko;

import org.jspecify.annotations.NullMarked;
