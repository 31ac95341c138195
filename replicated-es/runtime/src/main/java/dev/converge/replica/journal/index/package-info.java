/**
 * The indexes by entity: the positions of each entity's rows, the Bloom filter of stored keys, and
 * the set of erased entities.
 */
@NullMarked
package dev.converge.replica.journal.index;

import org.jspecify.annotations.NullMarked;
