package dev.converge.examples.auction;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A stand-in for a mail service. Reactions run at least once, so it ignores a repeated idempotency
 * key. Thread-safe.
 */
final class Mailbox {
  private final Map<String, String> mails = new ConcurrentHashMap<>();

  CompletionStage<?> send(String key, String text) {
    mails.putIfAbsent(key, text);
    return CompletableFuture.completedFuture(null);
  }

  /** Returns the mails in alphabetical order. */
  List<String> mails() {
    return mails.values().stream().sorted().toList();
  }
}
