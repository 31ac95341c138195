/** Routes of entities: commands, reads, conflicts, the feed, hooks and types. */
@NullMarked
package dev.converge.node.http.entity;

import org.jspecify.annotations.NullMarked;
