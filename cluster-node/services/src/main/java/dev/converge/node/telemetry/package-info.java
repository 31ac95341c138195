/**
 * Devices' readings at a node: hot in the journal, cold in files, and queries over both.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.telemetry;

import org.jspecify.annotations.NullMarked;
