package dev.converge.node.sync.session;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.config.internal.LowestClients;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The protocol state of one device's session. For each frame it returns either an immediate
 * response or the work to do first. It uses no threads, clocks or entities. Not thread-safe.
 */
public final class GatewaySession {
  private static final int MOST_BASES = 128;
  private static final int MOST_SEARCHED = 16;

  /** Estimates of heap: a session, and each id, condition, base or write that it holds. */
  private static final int SESSION_BYTES = 3_000;

  private static final int ENTRY_BYTES = 250;

  private Frame.Hello hello;
  private long helloBytes;
  private KeySelection want;

  /** The tokens of the states sent last, by key, the latest at the end. */
  private final Map<String, String> bases = new LinkedHashMap<>();

  /** The locally committed writes, with their positions, that a majority is not known to have. */
  private final SortedMap<WriteName, SessionToken> unsafe = new TreeMap<>();

  /** The writes that a majority has, and that have not been reported to the device yet. */
  private final List<WriteName> newlySafe = new ArrayList<>();

  /** Reports that may have overtaken their verdicts, in which case the device has ignored them. */
  private final List<WriteName> toRepeat = new ArrayList<>();

  /** For the entities that were behind last: the cursor of that request. */
  private final SequencedMap<String, VersionVector> searched = new LinkedHashMap<>();

  private long decisions;

  /** The work that a frame causes. */
  public sealed interface Work {
    /** Respond with this frame. */
    record Respond(Frame frame) implements Work {}

    /** Run these commands. */
    record Run(Frame.Write write) implements Work {}

    /** Send what has changed. */
    record Send(Frame.Got got) implements Work {}

    /** Read an entity. */
    record ReadEntity(Frame.Read read) implements Work {}
  }

  /** Creates a session that begins with {@code hello}. */
  GatewaySession(Frame.Hello hello) {
    this.hello = hello;
    this.helloBytes = bytes(hello);
    this.want = KeySelection.of(hello.want());
  }

  /** Returns why a device cannot be served; null if it can. */
  public static Frame.@Nullable Problem refusal(Frame.Hello hello) {
    if (hello.lowest() <= Frame.PROTOCOL && hello.highest() >= Frame.PROTOCOL) {
      return null;
    }
    return new Frame.Problem(
        Frame.Problem.UPGRADE_REQUIRED,
        hello.highest() < Frame.PROTOCOL
            ? "This application is too old for its servers. Install the latest version;"
                + " your changes are kept."
            : "The servers are older than this application. Your changes are kept until"
                + " the servers are upgraded.",
        null,
        0,
        Frame.PROTOCOL);
  }

  /** Returns the prompt to upgrade a device's application; null if that is new enough. */
  public static Frame.@Nullable Problem outdated(Frame.Hello hello, LowestClients lowest) {
    return lowest
        .upgradeFor(hello.client())
        .map(wanted ->
            new Frame.Problem(
                Frame.Problem.UPGRADE_REQUIRED,
                "Install " + wanted + " or newer; your changes are kept.",
                "client",
                0,
                Frame.PROTOCOL))
        .orElse(null);
  }

  /** Returns the estimated heap of a new session. O(ids). */
  public static long bytes(Frame.Hello hello) {
    long bytes = (long) SESSION_BYTES + hello.client().length();
    for (String type : hello.types().keySet()) {
      bytes += ENTRY_BYTES / 2 + type.length();
    }
    for (Filter filter : hello.want()) {
      String prefix = filter.prefix();
      bytes += ENTRY_BYTES + (prefix == null ? 0 : 2L * prefix.length());
      bytes += filter.where().isEmpty() ? 0 : 10L * filter.where().toString().length();
      for (String id : filter.ids()) {
        bytes += ENTRY_BYTES + 2L * id.length();
      }
    }
    return bytes;
  }

  /** Returns the estimated heap of this session. O(1). */
  long bytes() {
    return helloBytes
        + (long) ENTRY_BYTES * (bases.size() + searched.size() + unsafe.size() + newlySafe.size());
  }

  /** Replaces the set of entities that the device wants. */
  void hello(Frame.Hello again) {
    hello = again;
    helloBytes = bytes(again);
    want = KeySelection.of(again.want());
  }

  Frame.Hello hello() {
    return hello;
  }

  public KeySelection want() {
    return want;
  }

  /** Returns the token of the state on which an entity's next patch can build, if there is one. */
  public @Nullable String lastSent(String key) {
    return bases.get(key);
  }

  /**
   * Notes the state of an entity that is sent, as the base of its next patch.
   *
   * @param seen its token; null if it cannot be a base
   */
  void sent(String key, @Nullable String seen) {
    bases.remove(key);
    if (seen != null) {
      bases.put(key, seen);
      if (bases.size() > MOST_BASES) {
        bases.remove(bases.keySet().iterator().next());
      }
    }
  }

  /**
   * Returns the positions after which an entity that is behind must be searched for lost writes. A
   * busy one is often behind, and must not cost its whole history each time.
   */
  public VersionVector searchBehind(String key, VersionVector cursor) {
    VersionVector before = searched.putLast(key, cursor);
    if (searched.size() > MOST_SEARCHED) {
      searched.pollFirstEntry();
    }
    return before == null ? VersionVector.empty() : before;
  }

  /** Returns whether the device has the code of a type, and wants its states as bytes. */
  boolean hasCode(String type) {
    return hello.code().contains(type);
  }

  /** Returns the work for a frame other than {@link Frame.Hello}. */
  public Work take(Frame frame) {
    if (frame instanceof Frame.Write || frame instanceof Frame.Got) {
      newlySafe.addAll(toRepeat);
      toRepeat.clear();
    }
    return switch (frame) {
      case Frame.Write write -> new Work.Run(write);
      case Frame.Got got -> new Work.Send(got);
      case Frame.Read read -> new Work.ReadEntity(read);
      case Frame.Unknown unknown ->
          new Work.Respond(
              Frame.Problem.of(
                  Frame.Problem.UNKNOWN_FRAME,
                  "this gateway does not support the frame '" + unknown.name() + "'"));
      case Frame.Hello _,
          Frame.Presence _,
          Frame.Peers _,
          Frame.Slow _,
          Frame.Piece _,
          Frame.Have _,
          Frame.Lost _,
          Frame.Welcome _,
          Frame.Mark _,
          Frame.Reset _,
          Frame.Verdicts _,
          Frame.Changes _,
          Frame.Answer _,
          Frame.Problem _ ->
          new Work.Respond(
              Frame.Problem.of(
                  Frame.Problem.BAD_FRAME, "this frame type is sent by gateways, not by devices"));
    };
  }

  /** Records the writes that were committed on this node. */
  void decided(List<Verdict> verdicts) {
    decisions++;
    for (Verdict verdict : verdicts) {
      String position = verdict.place();
      if (position != null) {
        unsafe.put(verdict.name(), SessionToken.parse(position));
      }
    }
  }

  /** Returns the writes not yet known to be safe. */
  SortedMap<WriteName, SessionToken> unsafe() {
    return new TreeMap<>(unsafe);
  }

  /** Returns the positions of those writes. */
  public VersionVector unsafeRows() {
    VersionVector rows = VersionVector.empty();
    for (SessionToken place : unsafe.values()) {
      rows = rows.merge(place.positions());
    }
    return rows;
  }

  /** Returns whether an event is the latest of those writes in its log. */
  public boolean isUnsafe(Dot event) {
    return unsafeRows().get(event.replica()) == event.sequence();
  }

  /** Records that a majority has these rows. */
  void safe(SessionToken rows) {
    unsafe
        .entrySet()
        .removeIf(write -> {
          boolean is = rows.covers(write.getValue());
          if (is) {
            newlySafe.add(write.getKey());
          }
          return is;
        });
  }

  boolean hasNewlySafe() {
    return !newlySafe.isEmpty();
  }

  /** Returns how many batches have been decided. */
  public long decisions() {
    return decisions;
  }

  /**
   * Takes the newly safe writes for the response to a {@code got}. If a batch was decided while
   * that waited, the response can arrive before the verdicts, so these writes are reported again
   * after the device's next request.
   *
   * @param decisionsBefore {@link #decisions} when the {@code got} arrived
   */
  public List<WriteName> takeNewlySafe(long decisionsBefore) {
    List<WriteName> all = takeNewlySafe();
    if (decisions != decisionsBefore) {
      toRepeat.addAll(all);
    }
    return all;
  }

  /** Takes the writes that have become safe and must be reported to the device. */
  public List<WriteName> takeNewlySafe() {
    if (newlySafe.isEmpty()) {
      return List.of();
    }
    List<WriteName> all = new ArrayList<>(newlySafe);
    all.sort(Comparator.naturalOrder());
    newlySafe.clear();
    return all;
  }
}
