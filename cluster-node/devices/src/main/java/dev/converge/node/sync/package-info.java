/**
 * Device sync on a node; {@code edge/protocol/PROTOCOL.md} specifies the protocol. {@link
 * dev.converge.node.sync.DeviceServices} assembles the subpackages, each of which uses only those
 * listed after it.
 *
 * <pre>
 * gateway    the messages of devices, from any transport
 * region     the partitions of a region, as a worker's gateway sees them
 * rooms      presence, across nodes and workers
 * session    the state of one device's session
 * partition  what a gateway needs from partitions, and its local implementation
 * registry   enrolment, tokens and revocation
 * </pre>
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.sync;

import org.jspecify.annotations.NullMarked;
