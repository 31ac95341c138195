package dev.converge.node.recording;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import java.util.List;
import org.junit.jupiter.api.Test;

class TapTest {
  @Test
  void aReaderThatFallsBehindEndsTheRecordingInsteadOfFillingTheHeap() throws Exception {
    Tap tap = new Tap("", 1);
    Frame quarter = Frame.Problem.of("large", "x".repeat(Tap.BUFFER / 4));
    for (int i = 0; i < 6; i++) {
      tap.offer(new RecordedExchange("phone", i, i, List.of(), List.of(quarter)));
    }
    assertThat(tap.close()).isEqualTo("slow-reader");
    assertThat(tap.take(System.nanoTime()).size()).isEqualTo(4);
  }
}
