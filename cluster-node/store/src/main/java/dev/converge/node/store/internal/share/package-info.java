/**
 * What a partition's share of the store needs on a worker: threads, its writer's run and its recent
 * changes.
 */
@NullMarked
package dev.converge.node.store.internal.share;

import org.jspecify.annotations.NullMarked;
