package dev.converge.node.files;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReadAheadTest {
  private static final int PIECE = PeerFiles.PIECE_BYTES;
  private static final int PIECES = 30;
  private static final long SIZE = (long) PIECES * PIECE - 1;

  private final List<Long> requested = new ArrayList<>();
  private long nanos;

  /** Reads a file from its third piece on; returns the most pieces that were in flight. */
  private int read(long nanosEach) throws Exception {
    ReadAhead reader =
        new ReadAhead(
            offset -> {
              requested.add(offset / PIECE);
              return completedFuture(new byte[] {(byte) (offset / PIECE)});
            },
            SIZE,
            () -> nanos += nanosEach);
    int most = 0;
    for (int i = 2; i < PIECES; i++) {
      assertThat(reader.at((long) i * PIECE)).containsExactly(i);
      most = Math.max(most, requested.size() - (i - 2));
    }
    assertThat(requested).isEqualTo(LongStream.range(2, PIECES).boxed().toList());
    return most;
  }

  @Test
  void quickPiecesAreRequestedSeveralAtATimeAndEachOnce() throws Exception {
    assertThat(read(1_000_000)).isEqualTo(8);
  }

  @Test
  void slowPiecesAreRequestedOneAtATime() throws Exception {
    assertThat(read(4_000_000_000L)).isEqualTo(1);
  }
}
