package dev.converge.projection.query.internal;

import dev.converge.projection.query.FeedOffset;
import java.io.NotSerializableException;
import java.util.Arrays;
import java.util.Base64;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * The Pekko serializer of {@link FeedOffset}: the first character of its text, followed by the rest
 * decoded from Base64, because offset stores encode the bytes again.
 */
public final class FeedOffsetSerializer extends SerializerWithStringManifest {
  /**
   * Pekko's JDBC offset table has four characters for "IDENTIFIER:MANIFEST", and applications use
   * the positive numbers of that length. Both values are stored: never change them.
   */
  private static final int IDENTIFIER = -7;

  private static final String MANIFEST = "1";

  /** Called by Pekko. */
  public FeedOffsetSerializer() {}

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object offset) {
    return MANIFEST;
  }

  @Override
  public byte[] toBinary(Object offset) {
    String text = ((FeedOffset) offset).text();
    byte[] cursor = Base64.getUrlDecoder().decode(text.substring(1));
    byte[] bytes = new byte[1 + cursor.length];
    bytes[0] = (byte) text.charAt(0);
    System.arraycopy(cursor, 0, bytes, 1, cursor.length);
    return bytes;
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    if (!manifest.equals(MANIFEST) || bytes.length == 0) {
      throw new NotSerializableException(
          "the offset has the unknown format '" + manifest + "'; upgrade converge-projection");
    }
    byte[] cursor = Arrays.copyOfRange(bytes, 1, bytes.length);
    return FeedOffset.parse(
        (char) bytes[0] + Base64.getUrlEncoder().withoutPadding().encodeToString(cursor));
  }
}
