package dev.converge.replica.entity.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.TypeFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PendingBatchTest {
  private static final Path FIXTURE = Path.of("src/test/resources/fixtures/pending-batch-1.json");

  @Test
  void storedBatchesStayReadable() {
    PendingBatch.State state = TypeFixture.verify(FIXTURE, PendingBatch.TYPE).refolded();

    assertThat(state.open()).map(it -> it.execution().name()).containsExactly("second");
    EventRecord event = state.open().getFirst().execution().parts().getFirst().records().getFirst();
    assertThat(event.payload()).containsExactly(7);
    assertThat(PendingBatch.idIn(event.fields())).isEqualTo("shop/rx/00");
  }
}
