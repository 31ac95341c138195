package dev.converge.pekko.membership.codec;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.MembershipMessage;
import dev.converge.pekko.wire.WireException;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A membership message between two nodes; it may be lost, duplicated or late. */
public sealed interface Message {
  int FORM = 1;

  /**
   * "This is how it stands with me": what has changed since the handshake.
   *
   * @param asks whether the receiver should say the same of itself
   */
  record Hello(NodeDescription greeting, boolean asks) implements Message {}

  /** A founder: "these shall be the first set; follow no other founder of my name before me". */
  record PledgeAsk(NavigableSet<ReplicaId> members) implements Message {
    public PledgeAsk {
      members = Collections.unmodifiableNavigableSet(new TreeSet<>(members));
    }
  }

  /** "I follow that founder", durably. */
  record Pledge(ReplicaId founder) implements Message {}

  /** About the next epoch; to that incarnation alone. */
  record EpochMessage(ReplicaId to, MembershipMessage message) implements Message {}

  /** Returns the bytes of {@code message}. */
  static byte[] encode(Message message) {
    return VersionedWriter.write(
        FORM,
        out -> {
          if (message instanceof Hello m) {
            m.greeting().write(out.number(1));
            out.flag(m.asks());
          } else if (message instanceof PledgeAsk m) {
            out.number(2).replicas(m.members());
          } else if (message instanceof Pledge m) {
            out.number(3).replica(m.founder());
          } else if (message instanceof EpochMessage m) {
            MembershipCodec.writeMessage(out.number(4).replica(m.to()), m.message());
          }
        });
  }

  /**
   * Reads it.
   *
   * @throws WireException if it is none
   */
  static Message decode(byte[] bytes) {
    return VersionedReader.read(
        "a membership message",
        FORM,
        bytes,
        in -> {
          int kind = Math.toIntExact(in.number());
          return switch (kind) {
            case 1 -> new Hello(NodeDescription.read(in), in.flag());
            case 2 -> new PledgeAsk(in.replicas());
            case 3 -> new Pledge(in.replica());
            case 4 -> new EpochMessage(in.replica(), MembershipCodec.readMessage(in));
            default -> throw new WireException("unknown message kind " + kind, null);
          };
        });
  }
}
