/**
 * The {@code probe} command, which measures a cluster as a client or a device does.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.cli.probe;

import org.jspecify.annotations.NullMarked;
