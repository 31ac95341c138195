/** The parts of sequences and bounded counters, and the store's format version. */
@NullMarked
package dev.converge.node.store.type;

import org.jspecify.annotations.NullMarked;
