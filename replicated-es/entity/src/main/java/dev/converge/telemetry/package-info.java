/** Telemetry as devices and nodes share it: readings, segments, deduplication and schemas. Pure. */
@NullMarked
package dev.converge.telemetry;

import org.jspecify.annotations.NullMarked;
