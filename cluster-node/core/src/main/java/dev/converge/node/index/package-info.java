/**
 * Secondary indexes on the present states of entities. Each partition keeps them in a file that
 * follows its journal, outside the commits, and that can be rebuilt at any time.
 *
 * <pre>
 * Indexes, IndexQuery   the API
 * IndexService          the threads, and where a query runs
 * HostedIndexes         the indexes of each open partition
 * RegionSearch          a query at the hosts in a region; IndexServer runs it there
 * IndexHandover         passes a partition's file to its next host
 * IndexSearch           pages and counts, merged across partitions
 * PartitionIndexes      when a partition's file is updated, and who waits for that
 * IndexUpdater          the steps: follow the logs, rebuild, retry unreadable entities
 * PendingChanges        the entities with new rows, and their states if they were in memory
 * IndexFile, IndexReads the SQL
 * IndexedType           from a state to its entries, by each IndexDefinition
 * IndexKeys, KeyRange   keys that sort as their values do, bounds and cursors
 * </pre>
 */
@NullMarked
package dev.converge.node.index;

import org.jspecify.annotations.NullMarked;
