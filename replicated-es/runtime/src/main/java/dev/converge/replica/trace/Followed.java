package dev.converge.replica.trace;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A row that is followed on its way to a peer.
 *
 * @param lsn its number in the sender's log
 * @param push the span that the peer's are to be below
 */
public record Followed(long lsn, SpanContext push) {
  /**
   * Encodes one text line per row, {@code LSN TRACE SPAN}, the last two in hexadecimal as in a
   * {@code traceparent}. Readers ignore the rest of a line.
   */
  public static byte[] encode(List<Followed> rows) {
    StringBuilder text = new StringBuilder();
    for (Followed row : rows) {
      text.append(row.lsn).append(' ').append(row.push.getTraceId());
      text.append(' ').append(row.push.getSpanId()).append('\n');
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /** Reads what {@link #encode} wrote; lines that it did not write are passed over. */
  public static List<Followed> decode(byte[] bytes) {
    List<Followed> rows = new ArrayList<>();
    for (String line : new String(bytes, StandardCharsets.US_ASCII).split("\n", -1)) {
      String[] words = line.split(" ", -1);
      if (words.length >= 3 && words[0].matches("[0-9]{1,18}")) {
        SpanContext push =
            SpanContext.createFromRemoteParent(
                words[1], words[2], TraceFlags.getSampled(), TraceState.getDefault());
        if (push.isValid()) {
          rows.add(new Followed(Long.parseLong(words[0]), push));
        }
      }
    }
    return rows;
  }
}
