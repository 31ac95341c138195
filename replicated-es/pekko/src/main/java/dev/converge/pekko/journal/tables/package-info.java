/** Access to other tables in a journal's database. */
@NullMarked
package dev.converge.pekko.journal.tables;

import org.jspecify.annotations.NullMarked;
