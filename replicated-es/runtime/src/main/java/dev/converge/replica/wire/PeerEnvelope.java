package dev.converge.replica.wire;

import dev.converge.crdt.clock.ReplicaId;

/**
 * A message between nodes, with its sender.
 *
 * @param from the sender, under its configured name
 * @param session identifies the sender's process run; never 0
 * @param forms the format versions that the sender writes and reads
 * @param message the message
 */
public record PeerEnvelope(ReplicaId from, long session, Forms forms, PeerMessage message) {}
