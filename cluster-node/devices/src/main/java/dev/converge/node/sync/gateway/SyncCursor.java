package dev.converge.node.sync.gateway;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionId;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A device's progress in syncing the entities that it selects. Only the device stores it. It
 * consists of positions in the logs of replicas, so any node can resume from it.
 *
 * @param token all changes up to these positions were sent
 * @param page where a longer list of changes was interrupted; null between lists
 * @param time a time at which these positions existed, see {@code TimedPositions}; 0 if the cursor
 *     has none, like those that devices stored under 0.2.0
 * @param scopes the fingerprint of the token's scopes if they excluded anything; otherwise 0
 */
public record SyncCursor(SessionToken token, @Nullable Page page, long time, int scopes) {
  /** Nothing was sent. */
  public static final SyncCursor START = new SyncCursor(SessionToken.EMPTY, null);

  /** Time and scopes travel as an entry of the token, with an incarnation that no replica has. */
  private static final long NO_REPLICA = 1L << 62;

  private static final String STAMP = "_";

  /** With a partition's suffix, names the entry that has {@link #timeOf} that partition. */
  private static final String OWN_TIME = "_time";

  /** Names the entry that marks a token as short; see {@link Lineage}. */
  private static final ReplicaId SHORT = new ReplicaId("_s", NO_REPLICA);

  /** Java devices of 0.5.0, which are still served, parse no token with more entries. */
  static final int MAX_ENTRIES = 1_000;

  /** Names the entries whose incarnations hold the hashes of {@link WaitingParts}. */
  private static final String WAITING = "_w";

  /** Covers nothing, but is no first load: entities that no filter takes are sent as gone. */
  static final SyncCursor AGAIN =
      new SyncCursor(
          SessionToken.of(VersionVector.empty().with(new ReplicaId("_again", NO_REPLICA), 1)),
          null);

  private static final String BETWEEN = ".";

  /** Precedes the fingerprint in a list that only completes the batches of the one before. */
  private static final String COMPLETING = "-";

  public SyncCursor(SessionToken token, @Nullable Page page) {
    this(token, page, 0, 0);
  }

  /**
   * The progress within a list of several pages.
   *
   * @param upTo the token that holds after the last page
   * @param last the last entity that was sent, in the order of keys
   * @param fingerprint identifies what had to be sent regardless of the cursor, see {@link
   *     #fingerprint}. The list resumes only if that is unchanged
   */
  public record Page(SessionToken upTo, String last, String fingerprint) {}

  /** Returns a short hash of the prefixes that a device lacks; empty if there are none. */
  public static String fingerprint(SortedSet<String> prefixes) {
    return prefixes.isEmpty()
        ? ""
        : Integer.toUnsignedString(List.copyOf(prefixes).hashCode(), Character.MAX_RADIX);
  }

  /**
   * Returns the cursor between a list that may contain part of a batch and the list that completes
   * it. The device still names the same prefixes as behind, but they need not be listed again.
   */
  SyncCursor beforeCompletion(String fingerprint) {
    return new SyncCursor(token, new Page(token, "", COMPLETING + fingerprint), time, scopes);
  }

  /** Returns whether it is {@linkplain #beforeCompletion before} or within such a list. */
  boolean isCompleting(String fingerprint) {
    return page != null && page.fingerprint().equals(COMPLETING + fingerprint);
  }

  /** Returns the cursor after a complete list. */
  SyncCursor advancedTo(SessionToken upTo, OpenSession open, long now) {
    // While nothing happens the text stays the same, so that devices need not store it.
    long at = upTo.equals(token) && time >= open.since() ? time : now;
    return new SyncCursor(upTo, null, at, open.narrowedBy());
  }

  /** Returns whether it lies between two lists, and needs no verification in this session. */
  boolean isFreshIn(OpenSession open) {
    return page == null
        && time >= open.since()
        && scopes == open.narrowedBy()
        && rows().equals(token.positions());
  }

  /** Returns a copy without the retired logs that its other positions imply. */
  SyncCursor shortened(Lineage lineage) {
    return withPositions(all -> {
      VersionVector listed = lineage.shortenCursor(all);
      return listed == all ? all : listed.with(SHORT, 1);
    });
  }

  /** Restores the omitted logs. If the lineage lacks one, the device gets its changes again. */
  SyncCursor expanded(Lineage lineage) {
    return withPositions(listed ->
        listed.get(SHORT) == 0
            ? listed
            : lineage.expand(without(SessionToken.of(listed), SHORT::equals).positions()));
  }

  private SyncCursor withPositions(UnaryOperator<VersionVector> change) {
    return new SyncCursor(
        SessionToken.of(change.apply(token.positions())),
        page == null
            ? null
            : new Page(
                SessionToken.of(change.apply(page.upTo().positions())),
                page.last(),
                page.fingerprint()),
        time,
        scopes);
  }

  SyncCursor withoutPage() {
    return new SyncCursor(token, null, time, scopes);
  }

  /** Returns the positions in the logs that it relies on. */
  VersionVector rows() {
    SessionToken all = page == null ? token : token.merge(page.upTo());
    return without(all, replica -> replica.incarnation() >= NO_REPLICA).positions();
  }

  /**
   * Returns the time at which the positions in a partition existed. It is earlier than {@link
   * #time} if the cursor has advanced while that partition was closed.
   */
  long timeOf(PartitionId partition) {
    long own = token.positions().get(ownTime(partition));
    return own == 0 ? time : own;
  }

  /** Returns a copy that keeps {@link #timeOf} a partition, as its logs cannot be compared now. */
  SyncCursor unverifiedIn(PartitionId partition) {
    VersionVector positions = token.positions();
    return partition.own(positions).isEmpty()
        ? this
        : with(SessionToken.of(positions.with(ownTime(partition), timeOf(partition))));
  }

  /** Returns a copy in which a partition has no time of its own. */
  SyncCursor verifiedIn(PartitionId partition) {
    ReplicaId entry = ownTime(partition);
    return token.positions().get(entry) == 0 ? this : with(without(token, entry::equals));
  }

  /** Returns the hashes of the {@link WaitingParts}. */
  Set<Long> waiting() {
    Set<Long> hashes = new HashSet<>();
    token
        .positions()
        .forEach((entry, _) -> {
          if (isWaiting(entry)) {
            hashes.add(entry.incarnation() - NO_REPLICA);
          }
        });
    return hashes;
  }

  /** Returns how many hashes fit beside the positions and the stamp. */
  int roomForWaiting() {
    int room = MAX_ENTRIES - 1 - without(token, SyncCursor::isWaiting).positions().entries().size();
    return room < 0 ? MAX_ENTRIES : room; // the limit is exceeded anyway
  }

  /** Returns a copy with other hashes, which have at most 62 bits. */
  SyncCursor withWaiting(Set<Long> hashes) {
    List<Dot> entries = without(token, SyncCursor::isWaiting).positions().lastDots();
    hashes.forEach(hash -> entries.add(new Dot(new ReplicaId(WAITING, NO_REPLICA + hash), 1)));
    return with(SessionToken.of(VersionVector.ofLastDots(entries)));
  }

  private static boolean isWaiting(ReplicaId entry) {
    return entry.incarnation() >= NO_REPLICA && entry.name().equals(WAITING);
  }

  private SyncCursor with(SessionToken other) {
    return new SyncCursor(other, page, time, scopes);
  }

  private static ReplicaId ownTime(PartitionId partition) {
    return new ReplicaId(partition.replicaName(OWN_TIME), NO_REPLICA);
  }

  private static SessionToken without(SessionToken token, Predicate<ReplicaId> which) {
    List<Dot> entries = token.positions().lastDots();
    return entries.removeIf(entry -> which.test(entry.replica()))
        ? SessionToken.of(VersionVector.ofLastDots(entries))
        : token;
  }

  private static boolean isStamp(ReplicaId replica) {
    return replica.incarnation() >= NO_REPLICA && replica.name().equals(STAMP);
  }

  private String stamped(SessionToken last) {
    ReplicaId stamp = new ReplicaId(STAMP, NO_REPLICA + scopes);
    return last.equals(SessionToken.EMPTY)
        ? last.text()
        : SessionToken.of(last.positions().with(stamp, time)).text();
  }

  /** Returns the text, for {@link #parse}. */
  public String text() {
    if (page == null) {
      return stamped(token);
    }
    String last =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(page.last().getBytes(StandardCharsets.UTF_8));
    String text = String.join(BETWEEN, token.text(), stamped(page.upTo()), last);
    return page.fingerprint().isEmpty() ? text : text + BETWEEN + page.fingerprint();
  }

  /**
   * Reads what {@link #text} gave, here or at another node. Ignores a {@link GroupCursor}.
   *
   * @throws IllegalArgumentException if it is anything else
   */
  public static SyncCursor parse(String text) {
    int groups = text.indexOf(GroupCursor.MARK);
    String[] parts = (groups < 0 ? text : text.substring(0, groups)).split("\\.", -1);
    if (parts.length == 2 || parts.length > 4) {
      throw new IllegalArgumentException(
          "invalid sync cursor (checkpoint): it has " + parts.length + " parts");
    }
    SessionToken stamped = SessionToken.parse(parts[parts.length == 1 ? 0 : 1]);
    long time = 0;
    int scopes = 0;
    for (Dot entry : stamped.positions().lastDots()) {
      if (time == 0 && isStamp(entry.replica())) {
        time = entry.sequence();
        scopes = (int) entry.replica().incarnation();
      }
    }
    SessionToken last = without(stamped, SyncCursor::isStamp);
    if (parts.length == 1) {
      return new SyncCursor(last, null, time, scopes);
    }
    return new SyncCursor(
        without(SessionToken.parse(parts[0]), SyncCursor::isStamp),
        new Page(
            last,
            new String(Base64.getUrlDecoder().decode(parts[2]), StandardCharsets.UTF_8),
            parts.length == 3 ? "" : parts[3]),
        time,
        scopes);
  }
}
