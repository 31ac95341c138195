/**
 * The telemetry model that devices and nodes share: readings, segments, deduplication and schemas.
 * This package performs no I/O.
 */
@NullMarked
package dev.converge.telemetry;

import org.jspecify.annotations.NullMarked;
