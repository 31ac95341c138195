package dev.converge.node.http.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The path and the query of a request (RFC 3986).
 *
 * @param path as it was sent, with its percent-encoding
 * @param query likewise, without the question mark; empty if there is none
 */
public record RequestTarget(String path, String query) {
  private static final String PUNCTUATION = "-._~!$&'()*+,;=:@/?";

  /**
   * Parses a target without a scheme and a host.
   *
   * @throws IllegalArgumentException if a character is not allowed. The message does not quote the
   *     target, which may contain a token
   */
  public static RequestTarget parse(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '%' ? !isEscape(text, i) : !isPlain(c)) {
        throw new IllegalArgumentException(
            "the URI has an invalid character at position %s; percent-encode it".formatted(i + 1));
      }
    }
    int mark = text.indexOf('?');
    return mark < 0
        ? new RequestTarget(text, "")
        : new RequestTarget(text.substring(0, mark), text.substring(mark + 1));
  }

  /** Works like {@link #parse}, but also accepts visible ASCII characters that need encoding. */
  public static RequestTarget parseRelaxed(String text) {
    StringBuilder encoded = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c > ' ' && c < '~' && c != '%' && c != '#' && !isPlain(c)) {
        encoded.append('%').append(HexFormat.of().toHexDigits((byte) c));
      } else {
        encoded.append(c);
      }
    }
    return parse(encoded.toString());
  }

  private static boolean isPlain(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= '0' && c <= '9')
        || (c >= 'A' && c <= 'Z')
        || PUNCTUATION.indexOf(c) >= 0;
  }

  private static boolean isEscape(String text, int at) {
    return at + 2 < text.length()
        && HexFormat.isHexDigit(text.charAt(at + 1))
        && HexFormat.isHexDigit(text.charAt(at + 2));
  }

  /**
   * Returns the decoded segments of the path, with dot segments resolved and without empty ones.
   */
  public List<String> segments() {
    List<String> segments = new ArrayList<>(6);
    boolean hasEmpty = false;
    int from = path.startsWith("/") ? 1 : 0;
    while (from < path.length()) {
      int slash = path.indexOf('/', from);
      int end = slash < 0 ? path.length() : slash;
      String segment = decoded(path.substring(from, end));
      if (segment.equals("..")) {
        if (!segments.isEmpty()) {
          segments.remove(segments.size() - 1);
        }
      } else if (!segment.equals(".")) {
        segments.add(segment);
        hasEmpty |= segment.isEmpty();
      }
      from = end + 1;
    }
    if (hasEmpty) {
      segments.removeIf(String::isEmpty);
    }
    return segments;
  }

  /** Returns the decoded values of each query parameter. */
  public Map<String, List<String>> parameters() {
    Map<String, List<String>> all = new LinkedHashMap<>();
    for (String pair : query.replace('+', ' ').split("&", -1)) {
      if (!pair.isEmpty()) {
        int sign = pair.indexOf('=');
        all.computeIfAbsent(
                decoded(sign < 0 ? pair : pair.substring(0, sign)), _ -> new ArrayList<>(1))
            .add(sign < 0 ? "" : decoded(pair.substring(sign + 1)));
      }
    }
    return all;
  }

  private static String decoded(String text) {
    if (text.indexOf('%') < 0) {
      return text;
    }
    byte[] bytes = new byte[text.length()];
    int size = 0;
    int at = 0;
    while (at < text.length()) {
      boolean isEscape = text.charAt(at) == '%';
      bytes[size++] =
          (byte) (isEscape ? HexFormat.fromHexDigits(text, at + 1, at + 3) : text.charAt(at));
      at += isEscape ? 3 : 1;
    }
    return new String(bytes, 0, size, UTF_8);
  }

  /** Returns the target as it was sent. */
  public String text() {
    return query.isEmpty() ? path : path + "?" + query;
  }
}
