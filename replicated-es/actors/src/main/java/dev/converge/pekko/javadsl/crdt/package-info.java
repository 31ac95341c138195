/**
 * Parts of states and events, with the methods of Pekko Persistence's classes of these names.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.pekko.javadsl.crdt;

import org.jspecify.annotations.NullMarked;
