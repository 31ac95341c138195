package dev.converge.telemetry;

import dev.converge.entity.internal.types.WireException;
import dev.converge.entity.internal.value.BuiltInCode;
import dev.converge.node.json.Json;
import dev.converge.pekko.StateCodec;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The state of a telemetry entity: an immutable {@link TelemetrySummary}. */
public final class TelemetryState {
  static final StateCodec<TelemetryState> CODEC = new Codec();

  private final TelemetrySummary frozen;

  private TelemetryState(TelemetrySummary frozen) {
    this.frozen = frozen;
  }

  static TelemetryState of(TelemetrySummary summary) {
    return new TelemetryState(summary.copy());
  }

  /** Returns a copy of the summary, which the caller may modify. */
  public TelemetrySummary summary() {
    return frozen.copy();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TelemetryState state
        && Arrays.equals(CODEC.encode(this), CODEC.encode(state));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(frozen.count());
  }

  private static final class Codec implements StateCodec<TelemetryState>, BuiltInCode {
    @Override
    public byte[] encode(TelemetryState state) {
      return Json.show(state.frozen.json());
    }

    @Override
    public TelemetryState decode(byte[] bytes) {
      try {
        return of(TelemetrySummary.of(Json.readByValue(bytes)));
      } catch (RuntimeException e) {
        throw new WireException("cannot decode a telemetry state: " + e.getMessage(), e);
      }
    }
  }
}
