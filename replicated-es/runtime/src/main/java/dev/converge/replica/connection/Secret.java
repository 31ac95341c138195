package dev.converge.replica.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The peers' shared secret, and during a rotation the previous one. It is never sent, but proved by
 * HMAC-SHA-256 over both sides' handshake messages. Thread-safe.
 */
public final class Secret {
  /** The setting. */
  public static final String PATH = "converge.link.secret";

  private static final String ALGORITHM = "HmacSHA256";

  /** The secret of nodes that TLS authenticates. It is public, and so proves nothing. */
  public static final Secret NONE = new Secret("converge");

  private final SecretKeySpec key;
  private final @Nullable Secret previous;

  /**
   * Creates a secret.
   *
   * @param text not empty
   */
  public Secret(String text) {
    this(new SecretKeySpec(text.getBytes(UTF_8), ALGORITHM), null);
  }

  private Secret(SecretKeySpec key, @Nullable Secret previous) {
    this.key = key;
    this.previous = previous;
  }

  /**
   * Reads {@code converge.link.secret} and {@code previous-secret}, which may be absent. A node
   * with neither a secret nor TLS gets one that no other node has.
   */
  public static Secret of(Config settings, boolean hasTls) {
    String current = text(settings, PATH);
    String previous = text(settings, "converge.link.previous-secret");
    if (current.isEmpty() && !hasTls) {
      return new Secret(generate());
    }
    Secret secret = current.isEmpty() ? NONE : new Secret(current);
    return previous.isEmpty()
        ? secret
        : secret.withPrevious(previous.equals("none") ? NONE : new Secret(previous));
  }

  /** Returns whether a node's settings have a secret. */
  public static boolean isSet(Config settings) {
    return !text(settings, PATH).isEmpty();
  }

  /** Returns a random value for {@code converge.link.secret}. */
  public static String generate() {
    byte[] random = new byte[32];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  private static String text(Config settings, String path) {
    return settings.hasPath(path) ? settings.getString(path) : "";
  }

  /** Returns a secret that also accepts peers with {@code other}. */
  public Secret withPrevious(Secret other) {
    return new Secret(key, other);
  }

  /** Returns each accepted secret alone, the current one first. */
  List<Secret> accepted() {
    return previous == null ? List.of(this) : List.of(new Secret(key, null), previous);
  }

  /** Returns whether peers without a secret are refused. */
  private boolean isRequired() {
    return accepted().stream().noneMatch(Secret::isNone);
  }

  private boolean isNone() {
    return key.equals(NONE.key);
  }

  /** Returns the signature of an HTTP request to a peer: one proof for each accepted secret. */
  public String sign(String request) {
    return proofs(request).collect(Collectors.joining(","));
  }

  /** Returns whether a request's signature is by an accepted secret, or none is required. */
  public boolean accepts(String request, String signature) {
    List<byte[]> given = Stream.of(signature.split(",", 2)).map(it -> it.getBytes(UTF_8)).toList();
    return !isRequired()
        || proofs(request)
            .map(proof -> proof.getBytes(UTF_8))
            .anyMatch(proof -> given.stream().anyMatch(it -> MessageDigest.isEqual(proof, it)));
  }

  private Stream<String> proofs(String request) {
    // The prefix keeps a signature from being a handshake proof.
    byte[] what = ("http " + request).getBytes(UTF_8);
    return accepted().stream().map(one -> HexFormat.of().formatHex(one.prove(what)));
  }

  byte[] prove(byte[] what) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return mac.doFinal(what);
    } catch (NoSuchAlgorithmException | InvalidKeyException e) {
      throw new IllegalStateException("the JDK does not provide " + ALGORITHM, e);
    }
  }

  /** Takes the same time whatever is wrong. */
  boolean isProof(byte[] proof, byte[] what) {
    return MessageDigest.isEqual(prove(what), proof);
  }
}
