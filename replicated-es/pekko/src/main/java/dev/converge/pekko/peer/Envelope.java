package dev.converge.pekko.peer;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * The protection of messages on Pekko remoting, which has no handshake. They are encrypted with
 * AES-GCM, because a signature alone would let a node without the secret read them. Thread-safe.
 *
 * <pre>
 * sealed message = 0x7F, nonce (12 bytes), ciphertext, tag (16 bytes)
 * </pre>
 */
public final class Envelope {
  /** The envelope of nodes without a secret, which leaves messages as they are. */
  public static final Envelope NONE = new Envelope(List.of(), true);

  /** No plain frame or store message begins with this byte. */
  private static final byte MARK = 0x7F;

  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int HEADER = 1 + NONCE_BYTES;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final List<SecretKey> keys;
  private final boolean allowsPlain;

  /**
   * Creates an envelope.
   *
   * @param keys the AES keys that open messages; the first seals them
   * @param allowsPlain whether some peer may have no secret; messages are then sent unsealed
   */
  public Envelope(List<SecretKey> keys, boolean allowsPlain) {
    this.keys = List.copyOf(keys);
    this.allowsPlain = allowsPlain;
  }

  /** Returns whether messages are sent and accepted unsealed. */
  public boolean allowsPlain() {
    return allowsPlain;
  }

  /** Returns the bytes to send for a message. */
  public byte[] seal(byte[] message) {
    if (allowsPlain) {
      return message;
    }
    byte[] sealed = new byte[HEADER + message.length + TAG_BYTES];
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    sealed[0] = MARK;
    System.arraycopy(nonce, 0, sealed, 1, NONCE_BYTES);
    try {
      cipher(Cipher.ENCRYPT_MODE, keys.get(0), sealed)
          .doFinal(message, 0, message.length, sealed, HEADER);
      return sealed;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK does not provide AES-GCM", e);
    }
  }

  /** Returns the message in received bytes; null if their sender lacks the secret. */
  public byte @Nullable [] open(byte[] received) {
    if (received.length < HEADER + TAG_BYTES || received[0] != MARK) {
      return allowsPlain ? received : null;
    }
    for (SecretKey key : keys) {
      byte[] message = open(key, received);
      if (message != null) {
        return message;
      }
    }
    return null;
  }

  private static byte @Nullable [] open(SecretKey key, byte[] sealed) {
    try {
      return cipher(Cipher.DECRYPT_MODE, key, sealed)
          .doFinal(sealed, HEADER, sealed.length - HEADER);
    } catch (AEADBadTagException e) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK does not provide AES-GCM", e);
    }
  }

  private static Cipher cipher(int mode, SecretKey key, byte[] sealed)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, sealed, 1, NONCE_BYTES));
    return cipher;
  }
}
