package dev.converge.node.store.internal.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
  private final ChangeLog log = new ChangeLog(7, 64);

  @Test
  void aReaderGetsEachChangedKeyOnceAndIsWokenByTheFirst() {
    ChangeLog.Token start = log.after(ChangeLog.Token.NONE).next();
    var news = log.await(start, Duration.ofMinutes(1)).toCompletableFuture();
    assertThat(news).isNotDone();

    List.of("a", "b", "a").forEach(log::add);

    assertThat(news).isCompletedWithValue(true);
    assertThat(log.after(start).keys()).containsExactly("a", "b");
    assertThat(log.after(log.after(start).next()).keys()).isEmpty();
  }

  @Test
  void aReaderThatIsTooFarBehindOrComesFromAnotherOpeningIsToldSo() {
    ChangeLog.Token start = log.after(ChangeLog.Token.NONE).next();
    log.add("first");
    ChangeLog.Token second = log.after(start).next();

    IntStream.range(0, 4_096).forEach(i -> log.add("key-" + i));

    assertThat(log.after(second).keys()).hasSize(4_096).doesNotContain("first");
    assertThat(log.after(start).isComplete()).isFalse();
    assertThat(log.after(new ChangeLog.Token(8, second.count())).isComplete()).isFalse();
  }
}
