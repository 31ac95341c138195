/**
 * Routes of devices: sync, enrollment, recordings and telemetry.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.edge;

import org.jspecify.annotations.NullMarked;
