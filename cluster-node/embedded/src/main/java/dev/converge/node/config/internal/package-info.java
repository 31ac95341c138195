/** Reads and validates the sections of a node's configuration. */
@NullMarked
package dev.converge.node.config.internal;

import org.jspecify.annotations.NullMarked;
