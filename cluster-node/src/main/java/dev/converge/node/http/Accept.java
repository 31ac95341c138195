package dev.converge.node.http;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Content negotiation by the {@code Accept} header (RFC 9110, 12.5.1). */
final class Accept {
  private static final String JSON = "application/json";

  private Accept() {}

  /**
   * Returns whether a client prefers {@code media} to JSON. It must name the type: a wildcard gets
   * JSON.
   *
   * @param header the header's value; empty if there is none
   */
  static boolean prefers(String header, String media) {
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

  private static double weight(String text) {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
