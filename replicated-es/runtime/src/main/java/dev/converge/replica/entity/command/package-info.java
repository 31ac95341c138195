/**
 * The command path of one entity. {@code CommandDecider} accepts or refuses a command without
 * changing the entity, {@code EventCreator} creates its events, and {@code EntityResponses} builds
 * the response. Single-threaded, without I/O.
 */
@NullMarked
package dev.converge.replica.entity.command;

import org.jspecify.annotations.NullMarked;
