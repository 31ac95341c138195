/**
 * One entity's events in memory: the engine's replica, the log positions of its events, and the
 * limits on what it keeps. Single-threaded, without I/O.
 */
@NullMarked
package dev.converge.replica.entity.memory;

import org.jspecify.annotations.NullMarked;
