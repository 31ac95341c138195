package dev.converge.node.files;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.pekko.EntityKey;
import java.util.regex.Pattern;

/**
 * The identity of a file. It includes the entity, so knowing a hash gives no access to the content.
 *
 * @param hash the SHA-256 of the content, in lowercase hexadecimal
 */
public record FileKey(EntityKey entity, String hash) {
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

  /** Validates the hash, which becomes a file name. */
  public FileKey {
    if (!isHash(hash)) {
      throw new IllegalArgumentException("a file's hash must be 64 lowercase hexadecimal digits");
    }
  }

  /** Returns whether a text has the form of a hash. */
  public static boolean isHash(String text) {
    return HASH.matcher(text).matches();
  }

  /** Reads what {@link #writeTo} wrote. */
  public static FileKey read(BinaryReader in) {
    return new FileKey(EntityKey.of(in.readString()), in.readString());
  }

  /** Writes the key, and returns {@code out}. */
  public BinaryWriter writeTo(BinaryWriter out) {
    return out.writeString(entity.toString()).writeString(hash);
  }

  @Override
  public String toString() {
    return "file " + hash + " of " + entity;
  }
}
