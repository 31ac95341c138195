package dev.converge.node.cli;

import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency key of a store update, with the process that alone recognizes it: {@code
 * KEY@RUN}. Not thread-safe.
 */
final class StoreRequestKey {
  static final String RUN = "Converge-Run";
  static final String FORMAT = "[\\w-]+@[\\w-]+";

  private final String key;
  private String run;

  /** Creates a new key, or parses one that has {@link #FORMAT}. */
  StoreRequestKey(@Nullable String printed) {
    int at = printed == null ? 0 : printed.indexOf('@');
    key = printed == null ? UUID.randomUUID().toString() : printed.substring(0, at);
    run = printed == null ? "" : printed.substring(at + 1);
  }

  /** Returns whether a process may have received the key. */
  boolean isRetry() {
    return !run.isEmpty();
  }

  /** Returns the headers for the process that is about to receive the key. */
  Map<String, String> boundTo(String process) {
    run = process;
    return headers();
  }

  Map<String, String> headers() {
    return run.isEmpty() ? Map.of() : Map.of("Idempotency-Key", key, RUN, run);
  }

  /** Returns a sentence on how to proceed after an unknown outcome. */
  String remedy() {
    return run.matches("[\\w-]+")
        ? " To repeat the update within 10 minutes without applying it twice, use --key "
            + key
            + "@"
            + run
            + ". If that node has restarted, read the key on that node instead."
        : " Read the key on that node before you repeat the update.";
  }
}
