package dev.converge.node.config;

import dev.converge.node.config.internal.Section;

/**
 * The content of trace spans. The standard OpenTelemetry environment variables control whether and
 * where spans are exported. Immutable.
 *
 * @param showsIds whether spans include entity ids, keys and paths
 */
public record TracingConfig(boolean showsIds) {
  /** The defaults of {@code reference-converge.conf}. */
  public static final TracingConfig DEFAULT = new TracingConfig(false);

  /** Reads it from {@code converge.tracing}. */
  static TracingConfig of(Section tracing) {
    return new TracingConfig(tracing.flag("ids"));
  }
}
