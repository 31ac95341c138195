/** Whole nodes, several in one JVM. */
@NullMarked
package dev.converge.node.wiring;

import org.jspecify.annotations.NullMarked;
