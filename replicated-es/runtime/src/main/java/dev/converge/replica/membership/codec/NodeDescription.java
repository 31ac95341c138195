package dev.converge.replica.membership.codec;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.WireException;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A node's description of itself in a handshake.
 *
 * @param state whether it belongs to a replica set
 * @param first the members of epoch 0 of that set, which is the set's name; empty without one
 * @param configured the names that it is configured with, its own among them
 * @param addresses where others find replicas ({@code host:port} by name), as far as it knows
 */
public record NodeDescription(
    State state,
    NavigableSet<ReplicaId> first,
    NavigableSet<String> configured,
    Map<String, String> addresses) {
  private static final int FORMAT_VERSION = 1;

  /** A node's membership status. */
  public enum State {
    UNFORMED(1),
    JOINING(2),
    FORMED(3);

    private final int code;

    State(int code) {
      this.code = code;
    }

    static State of(long code) {
      for (State state : values()) {
        if (state.code == code) {
          return state;
        }
      }
      throw new WireException("unknown node state " + code, null);
    }
  }

  public NodeDescription {
    first = Collections.unmodifiableNavigableSet(new TreeSet<>(first));
    configured = Collections.unmodifiableNavigableSet(new TreeSet<>(configured));
    addresses = Collections.unmodifiableMap(new TreeMap<>(addresses));
    if ((state == State.FORMED) == first.isEmpty()) {
      throw new IllegalArgumentException(
          state + " is inconsistent with the initial replica set " + first);
    }
  }

  public byte[] encode() {
    return VersionedWriter.write(FORMAT_VERSION, this::write);
  }

  void write(VersionedWriter out) {
    out.number(state.code)
        .replicas(first)
        .list(configured, VersionedWriter::text)
        .list(addresses.entrySet(), (o, e) -> o.text(e.getKey()).text(e.getValue()));
  }

  public static NodeDescription decode(byte[] bytes) {
    return VersionedReader.read("a handshake", FORMAT_VERSION, bytes, NodeDescription::read);
  }

  static NodeDescription read(VersionedReader in) {
    State state = State.of(in.number());
    NavigableSet<ReplicaId> first = in.replicas();
    TreeSet<String> configured = new TreeSet<>(in.list(VersionedReader::text));
    return new NodeDescription(state, first, configured, addresses(in));
  }

  public static Map<String, String> addresses(VersionedReader in) {
    Map<String, String> addresses = new TreeMap<>();
    in.list(i -> addresses.put(name(i.text()), i.text()));
    return addresses;
  }

  private static String name(String name) {
    if (!ReplicaId.isValidName(name)) {
      throw new WireException("invalid replica name '" + name + "'", null);
    }
    return name;
  }
}
