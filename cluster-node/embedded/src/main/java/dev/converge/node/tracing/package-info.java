/**
 * The export of a node's spans.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.tracing;

import org.jspecify.annotations.NullMarked;
