package dev.converge.node.config;

/**
 * The content of request spans. OpenTelemetry's own variables control whether and where they are
 * exported. Immutable.
 *
 * @param showsIds whether they name entities, keys and paths
 */
public record TracingConfig(boolean showsIds) {
  /** The defaults of {@code reference-converge.conf}. */
  public static final TracingConfig DEFAULT = new TracingConfig(false);

  /** Reads it from {@code converge.tracing}. */
  static TracingConfig of(Section tracing) {
    return new TracingConfig(tracing.flag("ids"));
  }
}
