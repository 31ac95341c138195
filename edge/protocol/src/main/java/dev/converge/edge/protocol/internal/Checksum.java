package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Checksums of writes. */
public final class Checksum {
  private static final int LENGTH = 8;

  private Checksum() {}

  /**
   * Returns the bytes to hash: the {@linkplain CanonicalJson canonical text} of {@code [type, id,
   * command]}, in UTF-8. The same for each repetition of a write.
   */
  public static byte[] content(String type, String id, JsonNode command) {
    JsonNode whole = JsonNodeFactory.instance.arrayNode().add(type).add(id).add(command);
    return CanonicalJson.text(whole).getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the first 8 bytes of SHA-256 of {@link #content}, as 16 hexadecimal digits. */
  public static String of(String type, String id, JsonNode command) {
    return of(content(type, id, command));
  }

  /** Works like {@link #of(String, String, JsonNode)} on the result of {@link #content}. */
  public static String of(byte[] content) {
    return sha256(content, LENGTH);
  }

  /** Returns the first bytes of SHA-256 in hexadecimal digits. */
  static String sha256(byte[] content, int length) {
    byte[] hash;
    try {
      hash = MessageDigest.getInstance("SHA-256").digest(content);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      text.append(Character.forDigit((hash[i] >> 4) & 15, 16));
      text.append(Character.forDigit(hash[i] & 15, 16));
    }
    return text.toString();
  }
}
