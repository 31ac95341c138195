/**
 * Export and offline replay of an entity's history. With the file and the entity's code, you can
 * reproduce the state of the replicas, or find where it diverges, without a node or a database.
 */
@NullMarked
package dev.converge.replica.replay;

import org.jspecify.annotations.NullMarked;
