package dev.converge.replica.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.trace.Followed;
import dev.converge.replica.trace.WriteTraces;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.PeerMessage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RowTracesTest {
  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final OpenTelemetrySdk telemetry =
      OpenTelemetrySdk.builder()
          .setTracerProvider(
              SdkTracerProvider.builder()
                  .addSpanProcessor(SimpleSpanProcessor.create(spans))
                  .build())
          .build();
  private final Node a = new Node(new FakeLog(TestRows.A));
  private final Node b = new Node(new FakeLog(TestRows.B));

  /** A node that does by hand what the link does. */
  private final class Node {
    final FakeLog log;
    final WriteTraces traces;
    final RowTraces rows;

    Node(FakeLog log) {
      this.log = log;
      this.traces = new WriteTraces(telemetry, log.self().name(), false);
      this.rows = new RowTraces(log, traces);
    }

    void commit(LogRow row) {
      LogRow decoded = RowIntegrity.decoded(row);
      log.commit(List.of(decoded));
      traces.committed(log.self(), List.of(decoded));
    }

    /** Writes a row that is followed. */
    LogRow write() {
      LogRow row = log.nextOwn(new byte[0]);
      EventRecord event = ((LogEntry.Event) row.entry()).record();
      String key = ((LogEntry.Event) row.entry()).key();
      Span request = telemetry.getTracer("test").spanBuilder("request").startSpan();
      Span command =
          Context.root()
              .with(request)
              .wrapSupplier(() -> Objects.requireNonNull(traces.command("note", "1")))
              .get();
      var ended = traces.commits(key, Map.of(event, command));
      commit(row);
      ended.accept(null);
      WriteTraces.end(command, null);
      return row;
    }
  }

  private List<String> ended() {
    List<String> names = spans.getFinishedSpanItems().stream().map(SpanData::getName).toList();
    spans.reset();
    return names;
  }

  private static PeerMessage.Rows sent(LogRow row) {
    return new PeerMessage.Rows(List.of(row), false);
  }

  private static PeerMessage.Progress progress(FakeLog log) {
    return new PeerMessage.Progress(1, 0, log.held(), true, Map.of(), 0);
  }

  @Test
  void aRowIsFollowedUntilThePeerHasStoredItAndHasSaidSo() {
    LogRow row = a.write();
    assertThat(ended()).containsExactly("commit", "entity");
    PeerMessage.Ask ask = Objects.requireNonNull(a.rows.before("b", sent(row)));
    assertThat(a.rows.before("b", sent(row))).as("sent again").isNull();
    b.rows.arrived(TestRows.A, ask.body());
    assertThat(ended()).isEmpty();
    b.commit(row);
    assertThat(ended()).containsExactly("apply");
    a.rows.heard("b", progress(b.log));
    assertThat(ended()).containsExactly("push");
  }

  @Test
  void whatCameByAnotherWayHasItsSpanToo() {
    LogRow row = a.write();
    b.commit(row);
    PeerMessage.Ask ask = Objects.requireNonNull(a.rows.before("b", sent(row)));
    b.rows.arrived(TestRows.A, ask.body());
    assertThat(ended()).endsWith("apply");
  }

  @Test
  void whoDoesNotKnowThatIsLeftInPeaceUntilItStartsAgain() {
    for (int i = 0; i < 3; i++) {
      assertThat(a.rows.before("b", sent(a.write()))).isNotNull();
      a.rows.heard("b", new PeerMessage.Answer(0, new byte[0], "nobody answers questions"));
    }
    assertThat(a.rows.before("b", sent(a.write()))).isNull();
    a.rows.heard("b", new PeerMessage.Hello(0, false, 0, progress(b.log), null, new byte[0]));
    assertThat(a.rows.before("b", sent(a.write()))).isNotNull();
  }

  @Test
  void rowsOfOthersAndThoseOfNobodyAreNotFollowed() {
    a.write();
    LogRow plain = TestRows.row(TestRows.A, 2, VersionVector.empty());
    a.commit(plain);
    assertThat(a.rows.before("b", sent(plain))).isNull();
    assertThat(a.rows.before("b", sent(TestRows.row(TestRows.C, 1)))).isNull();
  }

  @Test
  void aSpanNamesItsEntityOnlyWhereTheNodeSaysSo() {
    Context request =
        Context.root().with(telemetry.getTracer("test").spanBuilder("request").startSpan());
    for (boolean showsIds : List.of(false, true)) {
      WriteTraces traces = new WriteTraces(telemetry, "a", showsIds);
      WriteTraces.end(
          request.wrapSupplier(() -> Objects.requireNonNull(traces.command("note", "jane"))).get(),
          new IllegalStateException("jane is not here"));
    }
    assertThat(spans.getFinishedSpanItems())
        .extracting(span -> span.toString().contains("jane"))
        .containsExactly(false, true);
  }

  @Test
  void whateverAPeerSaysOfThemDoesNoHarm() {
    String trace = "0af7651916cd43dd8448eb211c80319c b7ad6b7169203331";
    assertThat(
            Followed.decode(
                ("7 "
                        + trace
                        + "\n8 "
                        + trace
                        + " later\n-1 "
                        + trace
                        + "\n9 x y\n\n99999999999999999999 "
                        + trace)
                    .getBytes(US_ASCII)))
        .extracting(Followed::lsn)
        .containsExactly(7L, 8L);
    assertThat(Followed.decode(new byte[] {-1, 0, 10, 32, 32, 32})).isEmpty();
  }
}
