package dev.converge.node.cli.common;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Text that may start with a byte order mark, as Excel and Windows PowerShell write it. */
public final class MarkedText {
  private MarkedText() {}

  /**
   * Decodes text in the encoding of its mark. Invalid bytes fail the reading with a {@link
   * java.nio.charset.CharacterCodingException}.
   *
   * @param unmarked the encoding of text without a mark
   */
  public static Reader open(InputStream bytes, Charset unmarked) throws IOException {
    return open(bytes, unmarked, CodingErrorAction.REPORT);
  }

  /** Decodes text in the encoding of its mark, and treats invalid bytes as given. */
  public static InputStreamReader open(
      InputStream bytes, Charset unmarked, CodingErrorAction onInvalid) throws IOException {
    BOMInputStream in =
        BOMInputStream.builder()
            .setInputStream(bytes)
            .setByteOrderMarks(
                ByteOrderMark.UTF_8,
                ByteOrderMark.UTF_16LE,
                ByteOrderMark.UTF_16BE,
                ByteOrderMark.UTF_32LE,
                ByteOrderMark.UTF_32BE)
            .get();
    Charset charset = in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : unmarked;
    return new InputStreamReader(
        in, charset.newDecoder().onMalformedInput(onInvalid).onUnmappableCharacter(onInvalid));
  }
}
