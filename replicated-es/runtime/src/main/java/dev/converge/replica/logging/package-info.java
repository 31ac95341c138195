/** The loggers of a node. */
@NullMarked
package dev.converge.replica.logging;

import org.jspecify.annotations.NullMarked;
