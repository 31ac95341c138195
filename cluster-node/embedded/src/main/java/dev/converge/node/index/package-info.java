/**
 * Secondary indexes on the present states of entities. Each partition keeps them in a file that
 * follows its journal, outside the commits, and that can be rebuilt at any time.
 *
 * <pre>
 * Indexes, IndexQuery   the API
 * IndexService          the threads, and the validation of queries
 * IndexPlacement        where a query runs: LocalIndexes or RegionIndexes
 * HostedIndexes         the indexes of each open partition
 * RegionSearch          a query at the hosts in a region; IndexServer runs it there
 * IndexSearch           pages and counts, merged across partitions
 * PartitionIndexes      the JournalFollower of a partition's file
 * IndexUpdater          the steps: index changed entities, build, retry unreadable entities
 * IndexFile, IndexReads the SQL
 * IndexedType           from a state to its entries, by each IndexDefinition
 * IndexKeys, KeyRange   keys that sort as their values do, bounds and cursors
 * Words, TextQuery      the words of a state, and of a search
 * TextRank              the order of a search's matches
 * TextTables, TextReads the SQL of a text index
 * Totals, KeyColumns    aggregates, from decoded keys
 * </pre>
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.index;

import org.jspecify.annotations.NullMarked;
