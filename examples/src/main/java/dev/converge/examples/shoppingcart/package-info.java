/**
 * A shopping cart stored as an observed-remove set (OR-Set) and modified on both sides of a network
 * partition. If one side removes an item while the other adds it again, the add wins.
 */
@NullMarked
package dev.converge.examples.shoppingcart;

import org.jspecify.annotations.NullMarked;
