/**
 * The index of access groups: the groups of each user, and the entities of each group. The gateway
 * and the HTTP API use it through {@link dev.converge.node.access.UserGroups}.
 *
 * <pre>
 * GroupIndex                   all partitions: LocalGroups, or RegionGroups on a worker
 * GroupServices, GroupLog      the hosts' side of RegionGroups
 * GroupFollower, GroupUpdater  keep the GroupFile of one partition up to date
 * GroupReads, GroupWrites      the SQL
 * Links, Rewrites              parents and children, and the groups of descendants
 * Families                     finds children, to delete or erase them
 * GroupNotifier, GroupStep     pass the updates on to the sessions of users
 * </pre>
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.access;

import org.jspecify.annotations.NullMarked;
