/** The parts of sequences and bounded counters, and the store's format version. */
@NullMarked
package dev.converge.node.store.internal.type;

import org.jspecify.annotations.NullMarked;
