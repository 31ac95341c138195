package dev.converge.pekko;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The history that a client has seen: positions in the logs of replicas, {origin → LSN}. Handed out
 * with every answer, and given back with the next request, at whichever node. The idea is that of
 * the session guarantees of Terry et al., <em>Session Guarantees for Weakly Consistent Replicated
 * Data</em> (1994).
 *
 * <p>The token of an answer names, of each replica, the last event <em>of that entity</em> that is
 * in the state shown. So it says exactly which of the entity's events the client saw: those at or
 * below it. It says more than that of other entities: whoever holds those rows of the logs holds
 * all that their authors held when they wrote them, as rows are stored in causal order. Merged
 * tokens ({@link #merge}) therefore carry a session from one entity to the others; give the token
 * of the very answer that a person looked at as {@code RunOptions.seen} where conflicts with what
 * came later shall be found.
 *
 * <p>As text it is opaque: {@code A-Z a-z 0-9 - _}, about 20 characters for each replica. Immutable
 * and thread-safe.
 */
public final class SessionToken {
  /** Nothing seen. */
  public static final SessionToken EMPTY = new SessionToken(VersionVector.empty());

  /** The most replicas in a token that is read: far more than a cluster ever had. */
  private static final int MAX_ENTRIES = 1_000;

  private static final int FORM = 1;

  private final VersionVector positions;

  private SessionToken(VersionVector positions) {
    this.positions = positions;
  }

  /** Returns a token of these positions, {origin → LSN}. */
  public static SessionToken of(VersionVector positions) {
    return positions.isEmpty() ? EMPTY : new SessionToken(positions);
  }

  /** Returns the positions: {origin → LSN}. */
  public VersionVector positions() {
    return positions;
  }

  /** Returns all that either has seen. */
  public SessionToken merge(SessionToken other) {
    return of(positions.merge(other.positions));
  }

  /** Returns whether all that {@code other} has seen is in this. */
  public boolean covers(SessionToken other) {
    return positions.covers(other.positions);
  }

  /** Returns the text, for {@link #parse}. Equal tokens have equal texts. */
  public String text() {
    BinaryWriter out = new BinaryWriter().writeByte(FORM).writeVarint(positions.entries().size());
    positions
        .entries()
        .forEach(
            (replica, lsn) ->
                out.writeString(replica.name())
                    .writeVarint(replica.incarnation())
                    .writeVarint(lsn));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
  }

  /**
   * Reads what {@link #text} gave.
   *
   * @throws IllegalArgumentException if it is anything else, saying what is wrong with it
   */
  public static SessionToken parse(String text) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "not a session token: it has characters other than A-Z a-z 0-9 - _, or was cut;"
              + " give back what an answer carried",
          e);
    }
    SessionToken token;
    try {
      token = of(readPositions(new BinaryReader(bytes, DecodingLimits.INPUT_SIZE)));
    } catch (DecodingException | IllegalArgumentException e) {
      throw bad(String.valueOf(e.getMessage()));
    }
    if (!token.text().equals(text)) {
      throw bad("it is not written as a node writes it");
    }
    return token;
  }

  private static VersionVector readPositions(BinaryReader in) {
    if (in.remaining() == 0) {
      throw new IllegalArgumentException("it is empty");
    }
    int form = in.readByte();
    if (form != FORM) {
      throw in.malformed("it is of form " + form + ", this node reads " + FORM);
    }
    Map<ReplicaId, Long> entries = new TreeMap<>();
    for (int left = in.readInt(MAX_ENTRIES); left > 0; left--) {
      ReplicaId replica = new ReplicaId(in.readString(), in.readNatural());
      long lsn = in.readNatural();
      if (lsn < 1 || entries.put(replica, lsn) != null) {
        throw in.malformed("it names " + replica + " twice, or without a position");
      }
    }
    if (in.remaining() > 0) {
      throw in.malformed("it goes on behind its end");
    }
    return VersionVector.of(entries);
  }

  private static IllegalArgumentException bad(String why) {
    return new IllegalArgumentException(
        "not a session token: " + why + "; give back what an answer carried");
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof SessionToken other && positions.equals(other.positions);
  }

  @Override
  public int hashCode() {
    return positions.hashCode();
  }

  /** Lists the positions, for logs. */
  @Override
  public String toString() {
    return "SessionToken" + positions;
  }
}
