/**
 * The telemetry model that devices and nodes share: readings, segments, deduplication and schemas.
 * This package performs no I/O.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.telemetry;

import org.jspecify.annotations.NullMarked;
