package dev.converge.edge.protocol.internal;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import java.util.Set;
import java.util.TreeSet;

/** Parts of the protocol, as {@code hello.can} and {@code welcome.can} name them. */
public final class Capabilities {
  /** Either side reads compressed messages, see {@link Compression}. */
  public static final String GZIP = "gzip";

  /** The device applies a {@link StatePatch}; the gateway makes them. */
  public static final String PATCH = "patch";

  /** The gateway evaluates {@link Filter#where()}. */
  public static final String WHERE = "where";

  /** The gateway takes large commands in {@link Parts}. */
  public static final String PARTS = "parts";

  /**
   * The gateway takes an empty {@link WriteItem#sum}, for messages that the CRC of gzip protects.
   */
  public static final String CRC = "crc";

  /** The gateway has rooms, see {@link Frame.Presence}. */
  public static final String PRESENCE = "presence";

  /** The gateway takes WebSockets with the subprotocol {@link #SUBPROTOCOL}. */
  public static final String WEBSOCKET = "websocket";

  /** The device takes a {@link EntityState#problem} in place of a state. */
  public static final String PROBLEMS = "problems";

  /** The device takes {@link Frame.Mark} and {@link Frame.Reset}; the gateway sends them. */
  public static final String HISTORY = "history";

  /** A name in {@link WriteItem#own} also stands for the earlier writes of its run. */
  public static final String RUNS = "runs";

  /** Either side reads {@link Deltas} on a WebSocket. */
  public static final String DELTA = "delta";

  /**
   * The device removes states by {@link Frame.Access} and {@link Frame.Sum}. From the gateway:
   * access rules apply to this user.
   */
  public static final String GROUPS = "groups";

  /**
   * Access rules apply, and the gateway names each type that grants groups as {@code grants:TYPE}.
   */
  public static final String GRANTS = "grants";

  /** The gateway's node stores attachments. */
  public static final String FILES = "files";

  /**
   * The caller is authenticated, and {@link Frame.Welcome#user} is present only if it is a JWT's
   * subject.
   */
  public static final String SUBJECTS = "subjects";

  /** The gateway runs {@link BatchPart}s; the device honors {@link EntityState#together}. */
  public static final String BATCHES = "batches";

  /** The device sends its later writes past those that got {@link Verdict#HELD}. */
  public static final String HELD = "held";

  /** The device takes {@link Frame.Changes#continues} on a WebSocket. */
  public static final String PUSH = "push";

  /**
   * The device takes {@link Frame.Lost}; the gateway sends it, and takes {@link Frame.Got#check}.
   */
  public static final String LOST = "lost";

  /** The device has writes from before the session, so the gateway must look for lost ones. */
  public static final String KEPT = "kept";

  /** What every device announces. A client without these is a reader, or is refused. */
  public static final Set<String> DEVICE = Set.of(BATCHES, GROUPS, HELD, HISTORY, PROBLEMS);

  /** What a device requires of its gateway. */
  public static final Set<String> GATEWAY = Set.of(BATCHES, HISTORY, PARTS, PRESENCE, RUNS);

  /** The name of this protocol in {@code Sec-WebSocket-Protocol}. */
  public static final String SUBPROTOCOL = "converge-sync.1";

  private Capabilities() {}

  /** Returns the required capabilities that were not announced, sorted and joined by commas. */
  public static String missing(Set<String> required, Set<String> announced) {
    Set<String> missing = new TreeSet<>(required);
    missing.removeAll(announced);
    return String.join(", ", missing);
  }

  /** Returns the capability that names a type as one that {@linkplain #GRANTS grants groups}. */
  public static String grants(String type) {
    return GRANTS + ':' + type;
  }
}
