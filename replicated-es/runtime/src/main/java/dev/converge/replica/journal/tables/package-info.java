/** Access to other tables in a journal's database. */
@NullMarked
package dev.converge.replica.journal.tables;

import org.jspecify.annotations.NullMarked;
