package dev.converge.edge.client.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-GCM encryption with a random nonce. An encrypted message consists of the nonce, the
 * ciphertext and the authentication tag. Thread-safe.
 */
public final class AesGcm {
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final String ALGORITHM = "AES/GCM/NoPadding";

  /** The number of bytes by which a message is longer than its plaintext. */
  public static final int OVERHEAD = NONCE_BYTES + TAG_BYTES;

  private AesGcm() {}

  /** Generates a random 256-bit key. */
  public static SecretKey newKey() {
    byte[] bytes = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(bytes);
    return key(bytes);
  }

  /**
   * Creates a key from 32 random bytes. Do not pass a password; derive a key from it with a
   * function such as PBKDF2.
   */
  public static SecretKey key(byte[] bytes) {
    if (bytes.length != KEY_BYTES) {
      throw new IllegalArgumentException(
          "a key must be " + KEY_BYTES + " bytes, but was " + bytes.length);
    }
    return new SecretKeySpec(bytes, "AES");
  }

  /**
   * Encrypts bytes. The context is authenticated as associated data, so decryption requires the
   * same context.
   */
  public static byte[] encrypt(SecretKey key, byte[] plain, List<String> context) {
    try {
      Cipher cipher = Cipher.getInstance(ALGORITHM);
      // The provider draws the nonce, as Android's Keystore refuses a caller's.
      cipher.init(Cipher.ENCRYPT_MODE, key);
      byte[] nonce = cipher.getIV();
      if (nonce.length != NONCE_BYTES) {
        throw new GeneralSecurityException(
            "its provider generates nonces of " + nonce.length + " bytes");
      }
      cipher.updateAAD(associatedData(context));
      return ByteBuffer.allocate(plain.length + OVERHEAD)
          .put(nonce)
          .put(cipher.doFinal(plain))
          .array();
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  /**
   * Decrypts a message. Returns an empty value if the key or the context is wrong, or if the
   * message has been modified.
   */
  public static Optional<byte[]> decrypt(SecretKey key, byte[] message, List<String> context) {
    if (message.length < OVERHEAD) {
      return Optional.empty();
    }
    try {
      Cipher cipher = Cipher.getInstance(ALGORITHM);
      cipher.init(
          Cipher.DECRYPT_MODE,
          key,
          new GCMParameterSpec(TAG_BYTES * Byte.SIZE, message, 0, NONCE_BYTES));
      cipher.updateAAD(associatedData(context));
      return Optional.of(cipher.doFinal(message, NONCE_BYTES, message.length - NONCE_BYTES));
    } catch (BadPaddingException wrongTag) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  /** Puts each part behind its length, so that different contexts never give the same bytes. */
  private static byte[] associatedData(List<String> context) {
    StringBuilder text = new StringBuilder();
    context.forEach(part -> text.append(part.getBytes(UTF_8).length).append(':').append(part));
    return text.toString().getBytes(UTF_8);
  }

  private static IllegalStateException unusable(GeneralSecurityException e) {
    return new IllegalStateException("the key cannot be used for AES-GCM: " + e.getMessage(), e);
  }
}
