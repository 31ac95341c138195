package dev.converge.replica.entity.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.journal.JournalException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OptionalStepsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final OptionalSteps steps = new OptionalSteps(nanos::get);

  private void fail(String key, RuntimeException why) {
    assertThat(steps.start(FastPath.SNAPSHOT_WRITE, key, () -> CompletableFuture.failedStage(why)))
        .isCompleted();
  }

  @Test
  void each_type_has_one_warning_with_the_first_cause() {
    fail("cart|a", new WireException("first", null));
    fail("cart|b", new WireException("second", null));
    fail("room|a", new WireException("third", null));
    fail("seat|a", new UnreadableException("compacted meanwhile", null));

    assertThat(steps.warnings().sorted())
        .satisfiesExactly(
            it -> assertThat(it).startsWith("entity type 'cart': ").contains("cart/a", "first"),
            it -> assertThat(it).contains("room/a", "third"));
  }

  @Test
  void only_the_warning_about_the_database_ends_after_its_last_failure() {
    fail("cart|a", new WireException("codec", null));
    for (int i = 0; i < 3; i++) {
      fail("cart|a", new JournalException("database", null));
      nanos.addAndGet(OptionalSteps.DATABASE_WARNING.toNanos() - 1);
      assertThat(steps.warnings()).hasSize(2);
    }

    nanos.incrementAndGet();

    assertThat(steps.warnings()).singleElement().asString().contains("codec");
  }
}
