package dev.converge.node;

import dev.converge.pekko.connection.PeerConnections;
import dev.converge.pekko.connection.Secret;
import dev.converge.pekko.peer.PeerLink;
import dev.converge.pekko.peer.PeerStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The check that a peer which responds over HTTP also has the link secret, before this node joins a
 * Pekko cluster with it. Logs a refusal once, until the peer is accepted again. Single-threaded.
 */
final class SecretCheck {
  private static final Logger LOG = LoggerFactory.getLogger(SecretCheck.class);

  /** The number of responses, about one a second, after which a silent link is reported. */
  private static final int GRACE = 20;

  private final String self;
  private final Secret secret;
  private final PeerConnections connections;
  private final PeerLink link;
  private final Map<String, Integer> unproved = new HashMap<>();
  private final Set<String> reported = new HashSet<>();

  SecretCheck(String self, Secret secret, PeerConnections connections, PeerLink link) {
    this.self = self;
    this.secret = secret;
    this.connections = connections;
    this.link = link;
  }

  /** Returns whether a peer that has just responded over HTTP counts as one. */
  boolean admits(String peer) {
    PeerStatus status = link.status().get(peer);
    if (connections.isUp(peer) || (status != null && status.isUp())) {
      unproved.remove(peer);
      reported.remove(peer);
      return true;
    }
    int responses = unproved.merge(peer, 1, Integer::sum);
    boolean isRefused = connections.refusesSecret(peer);
    if (isRefused && reported.add(peer)) {
      LOG.error(
          "{} cannot replicate with {}: they have different secrets. Set the same"
              + " converge.link.secret on both; to rotate it, put the old one in"
              + " converge.link.previous-secret",
          self,
          peer);
    } else if (secret.isRequired() && responses >= GRACE && reported.add(peer)) {
      LOG.error(
          "{} cannot replicate with {}: the peer responds over HTTP but has not"
              + " authenticated with converge.link.secret. Check its secret, and that its"
              + " converge.link.port is reachable. If its release does not support the link, set"
              + " converge.link.previous-secret = none on this node until the peer is upgraded",
          self,
          peer);
    }
    return !isRefused && !secret.isRequired();
  }
}
