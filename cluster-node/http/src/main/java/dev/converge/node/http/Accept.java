package dev.converge.node.http;

import dev.converge.node.http.message.HttpRequest;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Content negotiation by the {@code Accept} headers (RFC 9110, 12.5). */
public final class Accept {
  private static final String JSON = "application/json";

  private Accept() {}

  /**
   * Returns whether a client prefers {@code media} to JSON. It must name the type: a wildcard gets
   * JSON.
   *
   * @param header the header's value; empty if there is none
   */
  public static boolean prefers(String header, String media) {
    Map<String, Double> weights = new HashMap<>();
    for (String range : header.toLowerCase(Locale.ROOT).split(",", -1)) {
      String[] parts = range.replace(" ", "").split(";", -1);
      double weight = 1;
      for (String part : parts) {
        if (part.startsWith("q=")) {
          weight = weight(part.substring(2));
        }
      }
      weights.put(parts[0], weight);
    }
    double wanted = weights.getOrDefault(media, 0.0);
    double any = weights.getOrDefault("*/*", 0.0);
    double json = weights.getOrDefault(JSON, weights.getOrDefault("application/*", any));
    return wanted > 0 && wanted >= json;
  }

  /** Returns whether {@code Accept-Encoding} allows gzip. */
  public static boolean takesGzip(HttpRequest request) {
    return request
        .listed("Accept-Encoding")
        .map(coding -> coding.toLowerCase(Locale.ROOT).replace(" ", "").split(";q=", -1))
        .filter(parts -> parts[0].equals("gzip") || parts[0].equals("*"))
        .findFirst()
        .filter(parts -> parts.length == 1 || weight(parts[1]) > 0)
        .isPresent();
  }

  private static double weight(String text) {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
