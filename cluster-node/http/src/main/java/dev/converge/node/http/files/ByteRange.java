package dev.converge.node.http.files;

import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.message.HttpHeader;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A part of a file, as requested by the header {@code Range} (RFC 9110, section 14). */
record ByteRange(long start, long length) {
  private static final Pattern SINGLE = Pattern.compile("bytes=([0-9]{0,18})-([0-9]{0,18})");

  /**
   * Parses the header.
   *
   * @return empty if it is to be ignored: it is malformed, or has several ranges
   * @throws Problem 416 if the range has no byte of the file
   */
  static Optional<ByteRange> parse(String header, long size) {
    Matcher range = SINGLE.matcher(header.strip());
    if (!range.matches() || (range.group(1).isEmpty() && range.group(2).isEmpty())) {
      return Optional.empty();
    }
    long start;
    long end = size;
    if (range.group(1).isEmpty()) {
      start = Math.max(0, size - Long.parseLong(range.group(2)));
    } else {
      start = Long.parseLong(range.group(1));
      if (!range.group(2).isEmpty()) {
        long last = Long.parseLong(range.group(2));
        if (last < start) {
          return Optional.empty();
        }
        end = Math.min(size, last + 1);
      }
    }
    if (start >= end) {
      throw new Problem(
              ProblemType.RANGE_NOT_SATISFIABLE,
              "the requested range is outside the file's " + size + " bytes")
          .withHeader(new HttpHeader("Content-Range", "bytes */" + size));
    }
    return Optional.of(new ByteRange(start, end - start));
  }

  /** Returns the value of {@code Content-Range}. */
  String within(long size) {
    return "bytes " + start + "-" + (start + length - 1) + "/" + size;
  }
}
