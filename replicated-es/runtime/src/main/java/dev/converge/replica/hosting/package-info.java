/** Finds an entity's partition among those of this node. */
@NullMarked
package dev.converge.replica.hosting;

import org.jspecify.annotations.NullMarked;
