package dev.converge.node.security.jwt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.proc.JWSKeySelector;
import dev.converge.node.security.access.Principal;
import java.nio.ByteBuffer;
import java.security.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The tokens whose signatures need no second check. One stays valid until it expires, or its issuer
 * withdraws the key. That is checked for each key and not for each token, because thousands of
 * connected devices would otherwise keep a core busy with signatures. Thread-safe.
 */
final class VerifiedTokens {
  private static final Duration IDLE = Duration.ofMinutes(5);

  private record Verified(Principal who, Signer signer, int bytes) {}

  /** By hash, so that look-up timing reveals nothing about other tokens. */
  private final Cache<ByteBuffer, Verified> tokens =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .expireAfterAccess(IDLE)
          .maximumWeight(Runtime.getRuntime().maxMemory() / 16)
          .<ByteBuffer, Verified>weigher((_, token) -> token.bytes())
          .build();

  private final Cache<List<?>, Signer> signers =
      Caffeine.newBuilder().executor(Runnable::run).weakValues().build();

  private final JWSKeySelector<?> published;
  private final Duration checkedFor;
  private final Executor blocking;

  /** Creates a cache that looks up each key among those {@code published} at an interval. */
  VerifiedTokens(JWSKeySelector<?> published, Duration checkedFor, Executor blocking) {
    this.published = published;
    this.checkedFor = checkedFor;
    this.blocking = blocking;
  }

  /** Returns a token's principal; empty if the token has to be verified. Never fails. */
  CompletableFuture<Optional<Principal>> find(ByteBuffer hash) {
    Verified token = tokens.getIfPresent(hash);
    return token == null
        ? completedFuture(Optional.empty())
        : token
            .signer()
            .isPublished()
            .thenApply(
                is -> Optional.of(token.who()).filter(who -> is && !who.hasEnded(Instant.now())));
  }

  /** Adds a token of this length that one of the {@code keys} has signed. */
  void add(ByteBuffer hash, int length, Principal who, JWSHeader header, List<? extends Key> keys) {
    List<?> name =
        Arrays.asList(
            header.getAlgorithm(), header.getKeyID(), header.getX509CertSHA256Thumbprint(), keys);
    Signer signer = signers.get(name, _ -> new Signer(header, keys));
    tokens.put(hash, new Verified(who, signer, 500 + 3 * length));
  }

  void remove(ByteBuffer hash) {
    tokens.invalidate(hash);
  }

  /** The keys that a header has selected. */
  private final class Signer {
    private final JWSHeader header;
    private final List<? extends Key> keys;
    private CompletableFuture<Boolean> lookup = completedFuture(true);
    private volatile long foundAt = System.nanoTime();

    Signer(JWSHeader header, List<? extends Key> keys) {
      this.header = header;
      this.keys = keys;
    }

    /** Looks ahead of time, so that known callers do not wait behind the tokens of new ones. */
    CompletableFuture<Boolean> isPublished() {
      long age = System.nanoTime() - foundAt;
      if (age < checkedFor.toNanos() / 2) {
        return completedFuture(true);
      }
      CompletableFuture<Boolean> next = lookUp();
      return age < checkedFor.toNanos() ? completedFuture(true) : next;
    }

    private synchronized CompletableFuture<Boolean> lookUp() {
      try {
        lookup = lookup.isDone() ? CompletableFuture.supplyAsync(this::check, blocking) : lookup;
        return lookup;
      } catch (RejectedExecutionException e) {
        return completedFuture(false);
      }
    }

    private boolean check() {
      try {
        boolean isFound = published.selectJWSKeys(header, null).containsAll(keys);
        if (isFound) {
          foundAt = System.nanoTime();
        }
        return isFound;
      } catch (KeySourceException | RuntimeException e) {
        return false; // the verification of each token reports the cause
      }
    }
  }
}
