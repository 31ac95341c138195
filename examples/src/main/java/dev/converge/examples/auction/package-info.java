/**
 * An auction service on three nodes, with indexes, import and export, a timer, reactions and a
 * projection. Each lot has one winner and one mail despite a network partition.
 */
@NullMarked
package dev.converge.examples.auction;

import org.jspecify.annotations.NullMarked;
