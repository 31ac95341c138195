/** The store of a region: sends each operation to the host of its key's partition. */
@NullMarked
package dev.converge.node.store.internal.region;

import org.jspecify.annotations.NullMarked;
