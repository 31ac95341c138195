package dev.converge.node.tracing;

import dev.converge.node.lifecycle.internal.OptionalLibrary;
import dev.converge.replica.logging.Loggers;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import java.lang.reflect.Field;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The destination of a node's spans: the {@link GlobalOpenTelemetry} set by the host program or an
 * agent; else the one named by OpenTelemetry's variables, such as {@code
 * OTEL_EXPORTER_OTLP_ENDPOINT}; else none.
 */
public final class Telemetry implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Telemetry.class);

  /** Each switches it on, as a variable or as a property such as {@code otel.traces.exporter}. */
  private static final String[] SWITCHES = {
    "OTEL_TRACES_EXPORTER", "OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"
  };

  /** What a node supports without further libraries, of the settings that traces can do without. */
  private static final Map<String, String> BUILT_IN =
      Map.of(
          "otel.propagators", "tracecontext,baggage",
          "otel.metrics.exporter", "none",
          "otel.logs.exporter", "none");

  private final OpenTelemetry telemetry;
  private final @Nullable SdkExport own;

  private Telemetry(OpenTelemetry telemetry, @Nullable SdkExport own) {
    this.telemetry = telemetry;
    this.own = own;
  }

  /**
   * Sets up telemetry for a node. A variable that cannot be followed causes a warning, never a
   * failure: tracing is optional.
   */
  public static Telemetry of(String node) {
    return of(node, warning -> LOG.warn("{}", warning));
  }

  static Telemetry of(String node, Consumer<String> warnings) {
    if (hasGlobal(warnings)) {
      return new Telemetry(GlobalOpenTelemetry.get(), null);
    }
    if (!isSwitchedOn(System::getenv, System::getProperty)) {
      return new Telemetry(OpenTelemetry.noop(), null);
    }
    Optional<String> missing = OptionalLibrary.OTEL_SDK.missing("exporting traces");
    if (missing.isPresent()) {
      warnings.accept(
          "Tracing is disabled: "
              + missing.get()
              + ", with an exporter such as io.opentelemetry:opentelemetry-exporter-otlp");
      return new Telemetry(OpenTelemetry.noop(), null);
    }
    OtelVariables variables = OtelVariables.ofProcess();
    try {
      try {
        return start(node, Map.of());
      } catch (RuntimeException | LinkageError e) {
        Telemetry reduced = start(node, BUILT_IN);
        warnings.accept(
            "Ignoring "
                + variables.differingFrom(BUILT_IN)
                + ": "
                + variables.reason(e)
                + ". Tracing remains enabled.");
        return reduced;
      }
    } catch (RuntimeException | LinkageError e) {
      warnings.accept("Tracing is disabled: " + variables.explain(e));
      return new Telemetry(OpenTelemetry.noop(), null);
    }
  }

  /**
   * Returns whether the program has set the global instance. Older versions of the API, such as
   * that of Spring Boot 3, have no method for this, and {@code get()} would keep the program from
   * setting one later.
   */
  private static boolean hasGlobal(Consumer<String> warnings) {
    try {
      return GlobalOpenTelemetry.isSet();
    } catch (NoSuchMethodError older) {
      try {
        Field global = GlobalOpenTelemetry.class.getDeclaredField("globalOpenTelemetry");
        global.setAccessible(true);
        return global.get(null) != null;
      } catch (ReflectiveOperationException | RuntimeException e) {
        warnings.accept("Ignoring GlobalOpenTelemetry: " + e + ". Upgrade opentelemetry-api.");
        return false;
      }
    }
  }

  private static Telemetry start(String node, Map<String, String> overrides) {
    SdkExport export = new SdkExport(node, overrides);
    LOG.info("exporting request traces as configured by the OTEL_ environment variables");
    return new Telemetry(export.api(), export);
  }

  /** Returns whether the environment or the properties ask for traces. */
  static boolean isSwitchedOn(
      Function<String, @Nullable String> environment,
      Function<String, @Nullable String> properties) {
    for (String name : SWITCHES) {
      String property = properties.apply(name.toLowerCase(Locale.ROOT).replace('_', '.'));
      String said = property != null ? property : environment.apply(name);
      if (said != null && !said.isBlank()) {
        return !said.equals("none");
      }
    }
    return false;
  }

  /** Returns the API for creating spans. */
  public OpenTelemetry api() {
    return telemetry;
  }

  /** Sends what is left, within seconds. */
  @Override
  public void close() {
    if (own != null) {
      own.close();
    }
  }
}
