package dev.converge.node.tracing;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The OpenTelemetry variables that are set, for naming the cause of an error. Immutable. */
final class OtelVariables {
  private static final String PROTOCOL = "http/protobuf";

  /** The values by variable; a system property counts as its variable. */
  private final Map<String, String> values = new TreeMap<>();

  private OtelVariables() {}

  static OtelVariables ofProcess() {
    OtelVariables variables = new OtelVariables();
    variables.values.putAll(System.getenv());
    System.getProperties()
        .stringPropertyNames()
        .forEach(name -> variables.values.put(variable(name), System.getProperty(name, "")));
    variables
        .values
        .entrySet()
        .removeIf(e -> !e.getKey().startsWith("OTEL_") || e.getValue().isBlank());
    return variables;
  }

  private static String variable(String property) {
    return property.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /** Names the variables that are set to other values than these properties have. */
  String differingFrom(Map<String, String> properties) {
    return properties.entrySet().stream()
        .filter(e -> !values.getOrDefault(variable(e.getKey()), e.getValue()).equals(e.getValue()))
        .map(e -> variable(e.getKey()))
        .sorted()
        .collect(Collectors.joining(", "));
  }

  /** Returns the messages of an error, unless they may quote headers, which hold credentials. */
  String reason(Throwable error) {
    StringBuilder messages = new StringBuilder(String.valueOf(error.getMessage()));
    for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
      messages.append(": ").append(cause.getMessage());
    }
    return variable(messages.toString()).contains("HEADER")
        ? "invalid headers"
        : messages.toString();
  }

  /** Names the variables that an error of the SDK is about, or else all, and the reason. */
  String explain(Throwable error) {
    for (Map.Entry<String, String> e : values.entrySet()) {
      if (e.getKey().matches("OTEL_EXPORTER_OTLP(_TRACES)?_PROTOCOL")
          && !e.getValue().equals(PROTOCOL)) {
        return e.getKey()
            + " is "
            + e.getValue()
            + "; set it to "
            + PROTOCOL
            + ", with the collector's HTTP endpoint (usually port 4318)";
      }
    }
    String reason = reason(error);
    List<String> named =
        values.keySet().stream()
            .filter(name ->
                variable(reason).contains(name) || reason.contains(values.getOrDefault(name, name)))
            .toList();
    return "check " + String.join(", ", named.isEmpty() ? values.keySet() : named) + ": " + reason;
  }
}
