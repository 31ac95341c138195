package dev.converge.client;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The store writes that have ended without their result, by idempotency key. Only the process that
 * has received such a write recognizes its key, so a retry must go there. Thread-safe.
 */
final class UnknownWrites {
  /** As many as a node remembers. */
  private static final int CAPACITY = 100_000;

  /**
   * The receiver of a write.
   *
   * @param run empty if the node has not named it
   */
  record Receiver(Nodes.Node node, String run) {}

  private final Map<String, Receiver> receivers = new LinkedHashMap<>();

  synchronized void add(String key, Receiver receiver) {
    receivers.put(key, receiver);
    if (receivers.size() > CAPACITY) {
      receivers.remove(receivers.keySet().iterator().next());
    }
  }

  synchronized void remove(String key) {
    receivers.remove(key);
  }

  synchronized @Nullable Receiver of(String key) {
    return receivers.get(key);
  }
}
