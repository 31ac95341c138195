package dev.converge.node.security.access;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A parsed tokens file: each line a {@link Token}, empty, or a comment behind #. Immutable. */
final class Tokens {
  private final Map<String, Principal> byName = new HashMap<>();
  private final Set<String> certificates = new HashSet<>();

  /**
   * The tokens by the first eight bytes of their hash, which do not reveal how close a guess is.
   */
  private final Map<Long, Known> byHash = new HashMap<>();

  @SuppressWarnings("ArrayRecordComponent") // never compared but by its hash
  private record Known(byte[] hash, Principal principal) {}

  /**
   * Reads a file's text.
   *
   * @throws IllegalArgumentException if a line is wrong; names it
   */
  Tokens(String text) {
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      if (!isToken(line)) {
        continue;
      }
      try {
        add(Token.parse(line));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
      }
    }
  }

  /** Returns whether a line has a token. */
  static boolean isToken(String line) {
    return !line.isBlank() && !line.strip().startsWith("#");
  }

  private void add(Token token) {
    Principal principal = token.principal();
    if (byName.putIfAbsent(principal.name(), principal) != null) {
      throw new IllegalArgumentException(
          "duplicate token name '" + principal.name() + "'; names must be unique");
    }
    if (token.hash().isEmpty()) {
      certificates.add(principal.name());
    }
    token
        .hash()
        .map(HexFormat.of()::parseHex)
        .ifPresent(hash -> {
          Known same = byHash.putIfAbsent(head(hash), new Known(hash, principal));
          if (same != null) {
            throw new IllegalArgumentException(
                "'"
                    + same.principal().name()
                    + "' has the same token; create a separate token for each name");
          }
        });
  }

  private static long head(byte[] hash) {
    return ByteBuffer.wrap(hash).getLong();
  }

  /** Looks up a token's principal. */
  Optional<Principal> find(String token) {
    byte[] hash = Token.hash(token);
    Known known = byHash.get(head(hash));
    return known != null && MessageDigest.isEqual(known.hash(), hash)
        ? Optional.of(known.principal())
        : Optional.empty();
  }

  /** Looks up the principal of a certificate. A line with a hash is for its token alone. */
  Optional<Principal> named(String name) {
    return Optional.ofNullable(byName.get(name)).filter(_ -> certificates.contains(name));
  }

  boolean has(String name) {
    return byName.containsKey(name);
  }

  List<String> warnings() {
    return byName.values().stream()
        .flatMap(who -> who.scopes().warnings().stream().map(it -> who.name() + ": " + it))
        .toList();
  }

  int size() {
    return byName.size();
  }
}
