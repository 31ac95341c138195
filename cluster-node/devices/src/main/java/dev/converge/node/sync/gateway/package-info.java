/**
 * The server side of the sync protocol. It runs the commands of devices as events of this node, and
 * sends states back. {@link dev.converge.node.sync.gateway.Gateway} is the entry point for every
 * transport.
 *
 * <pre>
 * SessionRelay        messages of sessions at other gateways
 * Handshakes          who gets a session, and which of its filters
 * Sessions, SyncLink  the open sessions, and the socket or stream of each
 * SessionFrames       the frames of a session
 * HistoryVerifier     devices that hold what the cluster has lost; DigestCheck finds the rest
 * Upstream            Throttle, Quotas, then WriteValidator: commands to entities, and verdicts
 * Downstream          polls, which wait until there is something to send
 * ChangeLists         the states that have changed since a SyncCursor
 * SessionFeed         the changed keys that the routers have found for a session
 * RoutedPoll          the response for a session that is up to date, without a search
 * PushWindow          further responses to one poll, over a WebSocket
 * SingleReads         one entity, at the read level that a device asks for
 * EncodedStates       states and patches, encoded once for all devices
 * DeviceDirectory     which devices are online, and how far behind
 * </pre>
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.sync.gateway;

import org.jspecify.annotations.NullMarked;
