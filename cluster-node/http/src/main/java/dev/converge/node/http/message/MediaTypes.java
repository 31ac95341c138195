package dev.converge.node.http.message;

import java.util.Locale;
import java.util.regex.Pattern;

/** The values of {@code Content-Type} that several routes use. */
public final class MediaTypes {
  public static final String JSON = "application/json";
  public static final String PROBLEM_JSON = "application/problem+json";
  public static final String NDJSON = "application/x-ndjson";
  public static final String OCTET_STREAM = "application/octet-stream";
  public static final String EVENT_STREAM = "text/event-stream";

  /** The type of a message without a body. It is sent to other workers, but never to clients. */
  public static final String NONE = "none/none";

  private static final Pattern TYPE = Pattern.compile("[\\w!#$&^.+-]+/[\\w!#$&^.+-]+");

  private MediaTypes() {}

  /** Returns a header's type in lower case and without parameters; bytes if it is malformed. */
  static String of(String header) {
    if (header.equals(JSON)) {
      return JSON;
    }
    int end = header.indexOf(';');
    String type = (end < 0 ? header : header.substring(0, end)).strip().toLowerCase(Locale.ROOT);
    return TYPE.matcher(type).matches() ? type : OCTET_STREAM;
  }
}
