/**
 * Migration from the journal of ordinary Pekko persistent entities to replicated entities. Each old
 * event becomes a local event of the migrating node, with a request id derived from its position in
 * the old journal, so repeated migrations on any node are deduplicated.
 *
 * <p>Start with {@link dev.converge.replica.migration.Migration}, or with {@link
 * dev.converge.replica.migration.ReplicatedMigration} for Pekko Replicated Event Sourcing.
 */
@NullMarked
package dev.converge.replica.migration;

import org.jspecify.annotations.NullMarked;
