package dev.converge.node.http;

import dev.converge.crdt.internal.Sha256;
import dev.converge.entity.internal.json.LazyJson;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;

/**
 * A fingerprint that identifies a document, both as an event and as a GET response. Not
 * thread-safe.
 */
public final class DocumentId {
  private static final int BYTES = 12;

  private final MessageDigest digest = Sha256.digest();
  private long length;

  private DocumentId() {}

  public static String of(byte[] document) {
    return new DocumentId().add(document).text();
  }

  /** Computes the id of {@code document} by rendering it once, in pieces. */
  public static DocumentId of(LazyJson document, boolean isNumbersAsText) {
    DocumentId id = new DocumentId();
    for (Iterator<byte[]> pieces = document.pieces(isNumbersAsText); pieces.hasNext(); ) {
      id.add(pieces.next());
    }
    return id;
  }

  /** Returns the document's size in bytes. */
  long length() {
    return length;
  }

  private DocumentId add(byte[] part) {
    digest.update(part);
    length += part.length;
    return this;
  }

  /** Returns the id, once all content is added. */
  public String text() {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(Arrays.copyOf(digest.digest(), BYTES));
  }
}
