/** The export of a node's spans. */
@NullMarked
package dev.converge.node.tracing;

import org.jspecify.annotations.NullMarked;
