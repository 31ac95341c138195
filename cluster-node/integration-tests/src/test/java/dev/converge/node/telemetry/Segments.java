package dev.converge.node.telemetry;

import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.node.json.Json;
import dev.converge.telemetry.Reading;
import java.util.UUID;
import java.util.stream.LongStream;

/** Segments for tests, whose timestamps and values are their sequence numbers. */
final class Segments {
  private static final UUID RUN = new UUID(1, 0);

  private Segments() {}

  static Segment range(long first, long last) {
    return Segment.of(
        LongStream.rangeClosed(first, last)
            .mapToObj(n ->
                new Reading(
                    RUN,
                    n,
                    Reading.idOf(RUN, n),
                    n,
                    Reading.Clock.STEADY,
                    Reading.Kind.PLAIN,
                    "t",
                    1,
                    Json.object().put("n", n)))
            .toList());
  }
}
