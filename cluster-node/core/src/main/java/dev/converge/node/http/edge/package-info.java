/** Routes of devices: sync, enrollment, recordings and telemetry. */
@NullMarked
package dev.converge.node.http.edge;

import org.jspecify.annotations.NullMarked;
