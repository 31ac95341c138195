/** The node's memory budget. Internal. */
@NullMarked
package dev.converge.replica.memory;

import org.jspecify.annotations.NullMarked;
