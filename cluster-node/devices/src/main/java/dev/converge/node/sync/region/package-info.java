/**
 * The gateway of a worker, whose partitions may be hosted anywhere in the region.
 *
 * <pre>
 * RegionNode         the GatewayNode of a worker, with a RemotePartition for each partition
 * PartitionMirror    follows the host of one partition for all sessions
 * ForwardedCommands  sends the writes of devices to their hosts
 * PartitionServices  the host's side of these calls
 * </pre>
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.sync.region;

import org.jspecify.annotations.NullMarked;
