/**
 * The supported databases, each with one {@code Backend}: column types, connection settings, write
 * locks, and the migration from H2 to SQLite. This package must not depend on its parent.
 */
@NullMarked
package dev.converge.replica.journal.database;

import org.jspecify.annotations.NullMarked;
