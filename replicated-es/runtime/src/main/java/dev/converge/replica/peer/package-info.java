/**
 * The link between nodes. A node sends its own log to each peer, from the position that the peer
 * reports, and stores their logs in order. Rows that cannot come directly are requested from
 * another peer. Push, log shipping and anti-entropy are this one stream.
 *
 * <p>{@link dev.converge.replica.peer.PeerLink} is the shell. It talks to configured peers,
 * whatever the cluster's membership says of them. Below it are machines without threads or I/O:
 *
 * <pre>
 * LinkMachine   puts them together
 *   PeerSession   is a peer there, who is it          HandshakeDriver the handshake
 *   LogSender     the own log, to one peer            LogServer      any log, on request
 *   LogReceiver   all logs, into the journal          Fetches        what to request, of whom
 *   RequestRouter requests of other components, and responses   ClockWatch     are clocks apart
 * </pre>
 */
@NullMarked
package dev.converge.replica.peer;

import org.jspecify.annotations.NullMarked;
