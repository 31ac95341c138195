/**
 * Persistent maps and sets. An update returns a new value that shares all but O(log<sub>32</sub> n)
 * nodes with the old one.
 *
 * <p>Unlike general-purpose libraries, these collections have a minimal API and a canonical
 * structure: equal contents have equal shapes, so comparisons and merges skip all shared parts (see
 * {@link dev.converge.crdt.persistent.PersistentMap#forEachDifference}).
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.crdt.persistent;

import org.jspecify.annotations.NullMarked;
