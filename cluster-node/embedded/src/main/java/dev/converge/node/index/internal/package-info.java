/** Builds, stores and searches the secondary indexes, on a node and in a region. */
@NullMarked
package dev.converge.node.index.internal;

import org.jspecify.annotations.NullMarked;
