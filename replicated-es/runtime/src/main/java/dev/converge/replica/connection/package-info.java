/**
 * Connections between nodes: plain TCP, of which this node opens one to each peer, to send, and
 * takes one from each, to listen. Both ends prove that they know a common secret, say something at
 * least twice a second, and close what is silent. So a connection that is reported as open is
 * usable, and its loss is reported within the silence timeout.
 *
 * <p>{@link dev.converge.replica.connection.PeerConnections} is the shell, with sockets and timers.
 * What it does is decided without them:
 *
 * <pre>
 * Caller        when to call a peer, and when again
 *   Connection  bytes in, messages out, and the other way round; whether the other end lives
 *     Handshake who is there, and does it know the secret
 *     SendQueue what is to be written next
 *     SendWindow how much of it may be written now
 *     FrameReader
 * </pre>
 *
 * <p>A node has one {@code Dialer} for each peer. A worker of a region has a {@code RemoteRegion}
 * instead, with a dialer for each of the peer's workers. {@code Routes} selects one for each
 * partition, and a worker that does not host the partition passes the message on through {@code
 * Forwarder}.
 */
@NullMarked
package dev.converge.replica.connection;

import org.jspecify.annotations.NullMarked;
