/**
 * A standard Pekko persistent actor that uses a node's journal. It consumes cart events from all
 * nodes and packs a parcel for each cart that is checked out.
 */
@NullMarked
package dev.converge.examples.parcels;

import org.jspecify.annotations.NullMarked;
