/**
 * Finds the selected entities that have changed since given log positions.
 *
 * <pre>
 * KeySelection, KeyPage  the keys and prefixes to look for, and a page of the result
 * RecentChanges          the latest changes, in memory
 * ChangeRouter           hands each change to the Subscriptions whose Interest it meets
 * ScopeIndex             older changes, in a file that a ScopeFollower keeps up to date
 * LogPositions           divides positions by partition; TimedPositions adds when they existed
 * </pre>
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.changes;

import org.jspecify.annotations.NullMarked;
