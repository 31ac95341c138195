/** What the journal and the node's other tables share when they define their schemas. Internal. */
@NullMarked
package dev.converge.replica.sql;

import org.jspecify.annotations.NullMarked;
