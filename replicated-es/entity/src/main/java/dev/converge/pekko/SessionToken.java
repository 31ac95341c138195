package dev.converge.pekko;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The history that a client has seen, as a log sequence number (LSN) for each origin replica. Every
 * response contains a token, and the client passes it with its next request to any node. This
 * implements the session guarantees of Terry et al., <em>Session Guarantees for Weakly Consistent
 * Replicated Data</em> (1994).
 *
 * <p>For each replica, the token of a response identifies the last event <em>of that entity</em>
 * that is included in the returned state. It therefore specifies exactly which of the entity's
 * events the client saw. It also covers other entities: rows are stored in causal order, so a node
 * that holds these rows holds everything that their authors held when writing them. Merged tokens
 * ({@link #merge}) can therefore carry a session across entities. To detect conflicts with later
 * changes, pass the token of the exact response that the user saw as {@code RunOptions.seen}.
 *
 * <p>A position in the log of a replica that has joined also stands for the rows with which that
 * replica began. Tokens from the HTTP API omit the retired logs that are implied in this way.
 *
 * <p>With several partitions, each has its own replicas and causal order. A request waits only for
 * the entries of the partition that it uses.
 *
 * <p>The string form is opaque. It consists of {@code A-Z a-z 0-9 - _}, with about 20 characters
 * for each replica. Immutable and thread-safe.
 */
public final class SessionToken {
  /** The token of a client that has seen nothing. */
  public static final SessionToken EMPTY = new SessionToken(VersionVector.empty());

  /** The token of {@link ReadLevel#linearizable}. */
  static final SessionToken UNREACHABLE =
      of(VersionVector.empty().with(ReplicaId.of("_"), Long.MAX_VALUE));

  /** The most replicas in a token that is read: far more than a cluster ever had. */
  private static final int MAX_ENTRIES = 100_000;

  private static final int FORM = 1;

  private final VersionVector positions;

  private SessionToken(VersionVector positions) {
    this.positions = positions;
  }

  /** Returns a token for the given positions: an LSN for each origin replica. */
  public static SessionToken of(VersionVector positions) {
    return positions.isEmpty() ? EMPTY : new SessionToken(positions);
  }

  /** Returns the LSN for each origin replica. */
  public VersionVector positions() {
    return positions;
  }

  /** Returns a token that covers both this token and {@code other}. */
  public SessionToken merge(SessionToken other) {
    return of(positions.merge(other.positions));
  }

  /** Returns whether this token includes everything that {@code other} includes. */
  public boolean covers(SessionToken other) {
    return positions.covers(other.positions);
  }

  /** Returns the string form, which {@link #parse} accepts. Equal tokens have equal strings. */
  public String text() {
    List<Dot> entries = positions.lastDots();
    BinaryWriter out = new BinaryWriter().writeByte(FORM).writeVarint(entries.size());
    for (Dot entry : entries) {
      out.writeString(entry.replica().name())
          .writeVarint(entry.replica().incarnation())
          .writeVarint(entry.sequence());
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
  }

  /**
   * Parses the output of {@link #text}.
   *
   * @throws IllegalArgumentException if the string is not a valid token; the message explains why
   */
  public static SessionToken parse(String text) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid session token: it is truncated or has characters other than A-Z"
              + " a-z 0-9 - _; pass a token from a response unchanged",
          e);
    }
    SessionToken token;
    try {
      token = of(readPositions(new BinaryReader(bytes, DecodingLimits.INPUT_SIZE)));
    } catch (DecodingException | IllegalArgumentException e) {
      throw bad(String.valueOf(e.getMessage()));
    }
    if (!token.text().equals(text)) {
      throw bad("it is not in canonical form");
    }
    return token;
  }

  private static VersionVector readPositions(BinaryReader in) {
    if (in.remaining() == 0) {
      throw new IllegalArgumentException("it is empty");
    }
    int form = in.readByte();
    if (form != FORM) {
      throw in.malformed("it has format version " + form + ", but this node reads version " + FORM);
    }
    List<Dot> entries = new ArrayList<>();
    for (int left = in.readInt(MAX_ENTRIES); left > 0; left--) {
      ReplicaId replica = new ReplicaId(in.readString(), in.readNatural());
      long lsn = in.readNatural();
      if (lsn < 1
          || (!entries.isEmpty() && entries.get(entries.size() - 1).replica().equals(replica))) {
        throw in.malformed("it lists " + replica + " twice or without a position");
      }
      entries.add(new Dot(replica, lsn));
    }
    if (in.remaining() > 0) {
      throw in.malformed("it has trailing bytes");
    }
    return VersionVector.ofLastDots(entries);
  }

  private static IllegalArgumentException bad(String why) {
    return new IllegalArgumentException(
        "invalid session token: " + why + "; pass a token from a response unchanged");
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
