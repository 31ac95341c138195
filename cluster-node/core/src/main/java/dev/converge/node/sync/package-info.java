/**
 * The gateway of devices: takes their commands, runs them as events of this node under the devices'
 * own names for them, and sends states back. {@code docs/sync-protocol.md} says what is spoken.
 *
 * <p>{@link dev.converge.node.sync.Gateway} is the way in, from any transport: a message of frames
 * comes, a message of frames goes. Behind it
 *
 * <pre>
 * SessionRelay         messages of sessions at other gateways
 * Handshakes           who gets a session, and which of its filters
 * Sessions, SyncLink   what each device has said, and its socket or stream
 * SessionFrames        the frames of a session
 * Histories            devices that hold what the cluster has lost; DigestCheck finds the rest
 * Upstream             Throttle, Quotas, then Admission: commands to entities, and verdicts
 * Downstream           states since a Checkpoint, found by RecentChanges or the ScopeIndex
 * EncodedStates        states and patches, made once for all devices
 * Rooms, RoomRelay     presence with cursors, across nodes
 * DeviceRegistry       enrolment, tokens, revocation
 * DeviceDirectory      who is online, and how far behind
 * NodeSide             the node, with a PartitionSide for each open partition
 * RegionNode           the same on a worker, with a RemotePartition for each partition
 * PartitionServices    what a partition's host does for the workers
 * Edge                 the wiring to a node
 * </pre>
 */
@NullMarked
package dev.converge.node.sync;

import org.jspecify.annotations.NullMarked;
