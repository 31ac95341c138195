/**
 * Projects the feed of final events into SQL tables. The projection can be killed at any time
 * without losing or duplicating an event, because its feed cursor is stored in the same database
 * and updated in the same transaction.
 */
@NullMarked
package dev.converge.examples.readmodel;

import org.jspecify.annotations.NullMarked;
