package dev.converge.crdt.internal;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** SHA-256. Thread-safe. */
public final class Sha256 {
  /** The digest that others are cloned from, which is quicker than a look-up by name. */
  private static final MessageDigest PROTOTYPE = lookUp();

  /** A digest for each thread, as making one costs as much as hashing an event. */
  private static final ThreadLocal<MessageDigest> REUSED = ThreadLocal.withInitial(Sha256::digest);

  private Sha256() {}

  /** Returns a digest that nothing was added to. */
  public static MessageDigest digest() {
    try {
      return (MessageDigest) PROTOTYPE.clone();
    } catch (CloneNotSupportedException e) {
      return lookUp();
    }
  }

  private static MessageDigest lookUp() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }

  /** Returns the hash of these bytes, one part after the other. */
  public static byte[] of(byte[]... parts) {
    MessageDigest digest = REUSED.get();
    digest.reset();
    for (byte[] part : parts) {
      digest.update(part);
    }
    return digest.digest();
  }

  /** Returns the hash of the concatenated parts in hexadecimal. */
  public static String hex(byte[]... parts) {
    return Hex.format(of(parts));
  }
}
