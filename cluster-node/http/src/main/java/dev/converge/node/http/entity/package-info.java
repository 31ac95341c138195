/**
 * Routes of entities: commands, reads, conflicts, the feed, hooks and types.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.entity;

import org.jspecify.annotations.NullMarked;
