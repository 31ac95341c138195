/** Follows writes from node to node, as spans of OpenTelemetry. */
@NullMarked
package dev.converge.replica.trace;

import org.jspecify.annotations.NullMarked;
