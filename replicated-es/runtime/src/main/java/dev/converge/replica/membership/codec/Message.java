package dev.converge.replica.membership.codec;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.MembershipMessage;
import dev.converge.entity.internal.types.WireException;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A membership message between two nodes; it may be lost, duplicated or late. */
public sealed interface Message {
  int FORMAT_VERSION = 1;

  /**
   * The sender's membership state, which may have changed since the handshake.
   *
   * @param asks whether the receiver should reply with its own state
   */
  record Hello(NodeDescription description, boolean asks) implements Message {}

  /**
   * A founder's request to accept this first set, and to follow no earlier incarnation of the
   * founder.
   */
  record PledgeRequest(NavigableSet<ReplicaId> members) implements Message {
    public PledgeRequest {
      members = Collections.unmodifiableNavigableSet(new TreeSet<>(members));
    }
  }

  /** The sender's stored pledge to follow that founder. */
  record Pledge(ReplicaId founder) implements Message {}

  /** A message about the next epoch, for exactly one incarnation. */
  record EpochMessage(ReplicaId to, MembershipMessage message) implements Message {}

  /** Returns the bytes of {@code message}. */
  static byte[] encode(Message message) {
    return VersionedWriter.write(
        FORMAT_VERSION,
        out -> {
          switch (message) {
            case Hello m -> {
              m.description().write(out.number(1));
              out.flag(m.asks());
            }
            case PledgeRequest m -> out.number(2).replicas(m.members());
            case Pledge m -> out.number(3).replica(m.founder());
            case EpochMessage m ->
                MembershipCodec.writeMessage(out.number(4).replica(m.to()), m.message());
          }
        });
  }

  /**
   * Decodes a message.
   *
   * @throws WireException if the bytes are invalid
   */
  static Message decode(byte[] bytes) {
    return VersionedReader.read(
        "a membership message",
        FORMAT_VERSION,
        bytes,
        in -> {
          int kind = Math.toIntExact(in.number());
          return switch (kind) {
            case 1 -> new Hello(NodeDescription.read(in), in.flag());
            case 2 -> new PledgeRequest(in.replicas());
            case 3 -> new Pledge(in.replica());
            case 4 -> new EpochMessage(in.replica(), MembershipCodec.readMessage(in));
            default -> throw new WireException("unknown message kind " + kind, null);
          };
        });
  }
}
