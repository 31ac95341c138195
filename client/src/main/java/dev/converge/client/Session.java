package dev.converge.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The history that one user has observed, as opaque tokens issued by nodes. A node merges the
 * tokens that it receives; overlapping responses each leave some, so there are never many more than
 * requests in flight. Thread-safe.
 */
final class Session {
  /** The most tokens that a node accepts. */
  private static final int MAX_TOKENS = 256;

  /** Half of what nodes, and most proxies, take as a line of a header. */
  private static final int LINE_LENGTH = 4_000;

  private static final int MAX_LINES = 4;

  private final Set<String> tokens = new TreeSet<>();
  private CompletableFuture<?> merging = CompletableFuture.completedFuture(null);

  /** The user whom its commands name. */
  private final @Nullable String user;

  Session() {
    this(null);
  }

  Session(@Nullable String user) {
    this.user = user;
  }

  /** Returns an empty session of the same user. */
  Session fresh() {
    return new Session(user);
  }

  /** Adds the user to the query of a command. */
  String naming(String query) {
    return user == null ? query : Request.joined(query, "onBehalfOf=" + Transport.segment(user));
  }

  /** Returns the tokens to send, which are all of them if {@link #isSaidAtOnce}. */
  synchronized List<String> tokens() {
    List<String> said = new ArrayList<>();
    int lines = 1;
    int length = 0;
    for (String token : tokens) {
      length += token.length() + 1;
      if (length > LINE_LENGTH && !said.isEmpty()) {
        lines++;
        length = token.length() + 1;
      }
      if (lines > MAX_LINES || said.size() == MAX_TOKENS) {
        break;
      }
      said.add(token);
    }
    return said;
  }

  /** Returns whether all tokens fit in one request. */
  synchronized boolean isSaidAtOnce() {
    return tokens().size() == tokens.size();
  }

  /** Returns the tokens as lines of a header. */
  static List<String> lines(List<String> tokens) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String token : tokens) {
      if (line.length() + token.length() + 1 > LINE_LENGTH && !line.isEmpty()) {
        lines.add(line.toString());
        line.setLength(0);
      }
      line.append(line.isEmpty() ? "" : ",").append(token);
    }
    if (!line.isEmpty()) {
      lines.add(line.toString());
    }
    return lines;
  }

  /**
   * Replaces the tokens sent with the merged ones from the response.
   *
   * @param sent what was sent with its request
   * @param merged what that and the answer come to: one token, or some with commas between them
   */
  synchronized void seen(List<String> sent, String merged) {
    sent.forEach(tokens::remove);
    tokens.addAll(List.of(merged.split(",")));
  }

  /** Discards tokens that name writes which a restore or a failover has lost. */
  synchronized void forget(List<String> sent) {
    sent.forEach(tokens::remove);
  }

  /**
   * Lets nodes merge what is too much for one request, once for all who wait for it.
   *
   * @param request sends what can be said at once
   */
  synchronized CompletionStage<?> merge(Supplier<CompletionStage<?>> request) {
    if (merging.isDone()) {
      merging = request.get().toCompletableFuture();
    }
    return merging;
  }
}
