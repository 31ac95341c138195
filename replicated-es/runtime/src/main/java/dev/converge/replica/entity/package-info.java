/**
 * The runtime of a node's live entities. The journal belongs to the node; an entity in memory is a
 * view of its rows, and appends its own.
 *
 * <p>{@link dev.converge.replica.entity.EntityRuntime} passes rows, requests and frontiers to the
 * {@code EntityProcessor}s, which {@code Registry} starts and {@code EntityCache} evicts. The
 * runtime builds on the subpackages {@code command}, {@code storage} and {@code memory}. The
 * subpackages {@code hooks} and {@code repair} build on the runtime.
 */
@NullMarked
package dev.converge.replica.entity;

import org.jspecify.annotations.NullMarked;
