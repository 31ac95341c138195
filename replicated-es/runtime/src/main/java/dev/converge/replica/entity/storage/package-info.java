/**
 * Folds of one entity from its snapshots and journal rows, in bounded memory. These classes block
 * on the database.
 */
@NullMarked
package dev.converge.replica.entity.storage;

import org.jspecify.annotations.NullMarked;
