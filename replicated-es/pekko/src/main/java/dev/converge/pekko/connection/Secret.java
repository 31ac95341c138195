package dev.converge.pekko.connection;

import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The peers' shared secret. It is never sent, but proved by HMAC-SHA-256 over both sides' handshake
 * messages. Thread-safe.
 */
public final class Secret {
  private static final String ALGORITHM = "HmacSHA256";

  /** The secret of those who have none: whoever reaches the port is a peer. */
  public static final Secret NONE = new Secret("converge");

  private final SecretKeySpec key;

  /**
   * Creates a secret.
   *
   * @param text not empty
   */
  public Secret(String text) {
    this.key = new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), ALGORITHM);
  }

  byte[] prove(byte[] what) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return mac.doFinal(what);
    } catch (NoSuchAlgorithmException | InvalidKeyException e) {
      throw new IllegalStateException("every JDK has " + ALGORITHM, e);
    }
  }

  /** Takes the same time whatever is wrong. */
  boolean isProof(byte[] proof, byte[] what) {
    return MessageDigest.isEqual(prove(what), proof);
  }
}
