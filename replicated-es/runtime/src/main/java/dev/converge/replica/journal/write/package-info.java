/**
 * The contents of a write transaction: the jobs of the commit thread, the batch that they fill, and
 * its SQL statements.
 */
@NullMarked
package dev.converge.replica.journal.write;

import org.jspecify.annotations.NullMarked;
