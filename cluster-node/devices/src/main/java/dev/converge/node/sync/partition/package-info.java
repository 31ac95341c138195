/**
 * What a gateway needs from partitions, and the implementation for those that are open in this
 * process.
 *
 * <pre>
 * GatewayNode, GatewayPartition    the node and each open partition
 * LocalNode, LocalPartition      their local implementations
 * Commands, EntityCommands       a device's write at its entity, and the verdict
 * HistoryCheck                   what a device has seen, compared with a partition's logs
 * </pre>
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.sync.partition;

import org.jspecify.annotations.NullMarked;
