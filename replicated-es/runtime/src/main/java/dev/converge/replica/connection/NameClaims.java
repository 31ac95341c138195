package dev.converge.replica.connection;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Admits one process at a time under each node name: the one that is connected already.
 *
 * <p>A second process may be a restart after a lost machine, whose connection has yet to time out.
 * It is therefore only made to wait, and counts as a duplicate once that connection has outlasted
 * its timeout. Thread-safe; time is an argument, in milliseconds.
 */
final class NameClaims {
  /** How long a name stays closed to a known duplicate, so that the first process can restart. */
  static final long RESERVED = 30_000;

  /** How long a refusal counts. A refused process calls about twice a second. */
  static final long RETENTION = 5_000;

  /** Longer pauses between two calls may be stalls of this node, in which nothing times out. */
  private static final long LONGEST_STEP = 1_000;

  /**
   * The identity of a calling process.
   *
   * @param isDuplicate whether a node has refused it as a duplicate
   */
  record Claim(UUID process, boolean isDuplicate) {}

  /**
   * The refusal of a process.
   *
   * @param holder the address of the process that has the name; empty if this node does not know it
   * @param isDuplicate false while the holder may be dead
   */
  record Refusal(String holder, boolean isDuplicate) {}

  private record Refused(String address, long waited, long calledAt, boolean isDuplicate) {}

  private static final class Name {
    final Map<UUID, Refused> refused = new HashMap<>();
    @Nullable UUID holder;
    String address = "";
    int connections;
    long freeSince;

    Name(long now) {
      freeSince = now;
    }
  }

  private final long proof;
  private final Map<String, Name> names = new TreeMap<>();

  /** Creates the claims of a node whose idle connections end after that much silence. */
  NameClaims(long silence) {
    this.proof = (Connection.CONGESTED + 1) * silence;
  }

  /** Returns null if the caller is admitted; its connection must then be {@link #release}d. */
  synchronized @Nullable Refusal claim(String node, Claim claim, String address, long now) {
    expire(now);
    Name name = names.computeIfAbsent(node, _ -> new Name(now));
    boolean isFree =
        name.connections == 0 && (!claim.isDuplicate() || now - name.freeSince >= RESERVED);
    if (isFree || claim.process().equals(name.holder)) {
      name.holder = claim.process();
      name.address = address;
      name.connections++;
      name.refused.remove(claim.process());
      return null;
    }
    Refused before = name.refused.get(claim.process());
    long waited =
        before == null ? 0 : before.waited() + Math.min(now - before.calledAt(), LONGEST_STEP);
    boolean isDuplicate = claim.isDuplicate() || waited >= proof;
    name.refused.put(claim.process(), new Refused(address, waited, now, isDuplicate));
    return new Refusal(name.address, isDuplicate);
  }

  /** Records the end of an admitted connection. */
  synchronized void release(String node, long now) {
    Name name = names.get(node);
    if (name != null && --name.connections == 0) {
      name.freeSince = now;
    }
  }

  /** Describes each duplicate of a connected node, with the remedy. */
  synchronized List<String> duplicates(long now) {
    expire(now);
    List<String> all = new ArrayList<>();
    names.forEach((node, name) ->
        name.refused.values().stream()
            .filter(it -> it.isDuplicate() && name.connections > 0)
            .map(it ->
                ("two processes have the node name " + node + ": the one at " + name.address)
                    + (" is connected, and the one at " + it.address() + " is refused.")
                    + " Stop the second, or give it an unused name and an empty data"
                    + " directory")
            .forEach(all::add));
    return all;
  }

  private void expire(long now) {
    names
        .values()
        .forEach(name -> name.refused.values().removeIf(it -> now - it.calledAt() >= RETENTION));
    names
        .values()
        .removeIf(
            it -> it.connections == 0 && it.refused.isEmpty() && now - it.freeSince >= RESERVED);
  }
}
