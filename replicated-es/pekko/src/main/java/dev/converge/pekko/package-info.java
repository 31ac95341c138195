/**
 * Replicated entities: event-sourced actors that accept writes for the same id on every node
 * (active-active).
 *
 * <p>Most users extend {@link dev.converge.pekko.ReplicatedEntity}, define an {@link
 * dev.converge.pekko.EntityType} for it, and send it commands through an {@link
 * dev.converge.pekko.EntityRef} from {@link dev.converge.pekko.Entities}.
 */
@NullMarked
package dev.converge.pekko;

import org.jspecify.annotations.NullMarked;
