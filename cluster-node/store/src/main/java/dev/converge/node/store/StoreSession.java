package dev.converge.node.store;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.store.internal.bucket.Buckets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A session token for the store, which records the nodes on which a client has read or written each
 * key. It determines which peers a node must catch up from before it responds to that client (the
 * session guarantees of Terry et al., 1994). A node that has caught up replaces those peers in the
 * token.
 *
 * <p>Nodes are tracked per bucket for up to {@value #MAX_BUCKETS} buckets, and in one shared set
 * for all other buckets. The encoded token is opaque and takes a few bytes per bucket. Immutable.
 */
public final class StoreSession {
  /** A session that has observed nothing. */
  public static final StoreSession EMPTY =
      new StoreSession(Collections.emptyNavigableMap(), Collections.emptyNavigableSet());

  /** The prefix of every encoded session. */
  public static final String MARK = "s.";

  static final int MAX_BUCKETS = 64;
  private static final int MAX_NODES = 100;
  private static final int FORMAT_VERSION = 1;

  private final Map<Integer, NavigableSet<String>> buckets;
  private final NavigableSet<String> elsewhere;

  private StoreSession(Map<Integer, NavigableSet<String>> buckets, NavigableSet<String> elsewhere) {
    this.buckets = buckets;
    this.elsewhere = elsewhere;
  }

  /** Returns the session of a client that has read or written a key at a node. */
  @InternalApi
  public static StoreSession of(String key, String node) {
    TreeMap<Integer, NavigableSet<String>> one = new TreeMap<>();
    one.put(Buckets.of(key), new TreeSet<>(Set.of(node)));
    return new StoreSession(one, Collections.emptyNavigableSet());
  }

  /** Returns whether the session has observed nothing. */
  public boolean isEmpty() {
    return buckets.isEmpty() && elsewhere.isEmpty();
  }

  /** Returns the nodes at which the client may have seen the key. */
  @InternalApi
  public Set<String> nodesOf(String key) {
    return Collections.unmodifiableSet(of(Buckets.of(key)));
  }

  private NavigableSet<String> of(int bucket) {
    NavigableSet<String> nodes = buckets.get(bucket);
    return nodes == null ? elsewhere : nodes;
  }

  /** Returns a session that covers everything that either session has observed. */
  public StoreSession merge(StoreSession other) {
    TreeMap<Integer, NavigableSet<String>> all = new TreeMap<>();
    for (Map<Integer, NavigableSet<String>> each : List.of(buckets, other.buckets)) {
      each.keySet().forEach(b -> all.computeIfAbsent(b, c -> union(of(c), other.of(c))));
    }
    return bounded(all, union(elsewhere, other.elsewhere));
  }

  /** Returns a copy in which a node that has caught up on these buckets replaces all others. */
  public StoreSession replacedBy(StoreSession there) {
    TreeMap<Integer, NavigableSet<String>> all = new TreeMap<>(buckets);
    all.putAll(there.buckets);
    return bounded(all, elsewhere);
  }

  private static StoreSession bounded(
      TreeMap<Integer, NavigableSet<String>> all, NavigableSet<String> elsewhere) {
    NavigableSet<String> rest = elsewhere;
    while (all.size() > MAX_BUCKETS) {
      Map.Entry<Integer, NavigableSet<String>> first = all.pollFirstEntry();
      if (first != null) {
        rest = union(rest, first.getValue());
      }
    }
    return new StoreSession(all, rest);
  }

  private static NavigableSet<String> union(NavigableSet<String> a, NavigableSet<String> b) {
    // A batch merges once for each key, and nearly always the same nodes.
    if (a.containsAll(b)) {
      return a;
    }
    NavigableSet<String> all = new TreeSet<>(a);
    all.addAll(b);
    return all;
  }

  /** Encodes the session for {@link #parse}, using ASCII letters, digits and {@code . - _}. */
  public String text() {
    NavigableSet<String> names = new TreeSet<>(elsewhere);
    buckets.values().forEach(names::addAll);
    List<String> table = new ArrayList<>(names);
    BinaryWriter out = new BinaryWriter();
    out.writeByte(FORMAT_VERSION);
    out.writeByte(table.size());
    for (String name : table) {
      out.writeModifiedUtf8(name);
    }
    write(out, elsewhere, table);
    for (Map.Entry<Integer, NavigableSet<String>> one : buckets.entrySet()) {
      out.writeFixed16(one.getKey());
      write(out, one.getValue(), table);
    }

    return MARK + Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
  }

  private static void write(BinaryWriter out, NavigableSet<String> nodes, List<String> table) {
    out.writeByte(nodes.size());
    for (String node : nodes) {
      out.writeByte(Collections.binarySearch(table, node));
    }
  }

  /**
   * Parses a token that {@link #text} produced.
   *
   * @throws IllegalArgumentException if the token is malformed
   */
  public static StoreSession parse(String text) {
    if (!text.startsWith(MARK)) {
      throw bad(null);
    }
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text.substring(MARK.length()));
    } catch (IllegalArgumentException e) {
      throw bad(e);
    }
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    try {
      if (in.readByte() != FORMAT_VERSION) {
        throw bad(null);
      }
      int count = in.readByte();
      String[] table = new String[Math.min(count, MAX_NODES)];
      for (int i = 0; i < table.length; i++) {
        table[i] = in.readModifiedUtf8();
      }
      NavigableSet<String> elsewhere = nodes(in, table);
      TreeMap<Integer, NavigableSet<String>> buckets = new TreeMap<>();
      while (in.remaining() > 0 && buckets.size() <= MAX_BUCKETS) {
        int bucket = in.readFixed16();
        if (bucket >= Buckets.COUNT) {
          throw bad(null);
        }
        buckets.put(bucket, nodes(in, table));
      }
      StoreSession session = new StoreSession(buckets, elsewhere);
      if (!session.text().equals(text)) {
        throw bad(null);
      }
      return session;
    } catch (DecodingException e) {
      throw bad(e);
    }
  }

  private static NavigableSet<String> nodes(BinaryReader in, String[] table) {
    NavigableSet<String> nodes = new TreeSet<>();
    for (int left = in.readByte(); left > 0; left--) {
      int at = in.readByte();
      if (at >= table.length) {
        throw bad(null);
      }
      nodes.add(table[at]);
    }
    return nodes;
  }

  private static IllegalArgumentException bad(@Nullable Exception cause) {
    return new IllegalArgumentException(
        "invalid store session token; pass a token from an earlier response unchanged", cause);
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof StoreSession other
        && buckets.equals(other.buckets)
        && elsewhere.equals(other.elsewhere);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(new Object[] {buckets, elsewhere});
  }

  /** Lists the nodes by bucket, for logs. */
  @Override
  public String toString() {
    return "StoreSession" + buckets + elsewhere;
  }
}
