/** The segments in which readings are stored, and their migration. */
@NullMarked
package dev.converge.entity.internal.telemetry;

import org.jspecify.annotations.NullMarked;
