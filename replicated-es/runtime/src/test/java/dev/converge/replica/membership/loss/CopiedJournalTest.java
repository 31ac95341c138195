package dev.converge.replica.membership.loss;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.membership.codec.VersionedWriter;
import org.junit.jupiter.api.Test;

class CopiedJournalTest {
  private static byte[] boot(String id, boolean isClean) {
    return VersionedWriter.write(1, out -> out.text(id).flag(isClean));
  }

  @Test
  void theCopyOfACompleteJournalCountsAsClosedCleanly() {
    assertThat(CopiedJournal.state(boot("server 7/1", false), "7/1")).isEqualTo(boot(null, true));
  }

  @Test
  void aFailoverBeforeTheCopyIsStillDetected() {
    assertThat(CopiedJournal.state(boot("server 7/1", false), "7/2"))
        .isEqualTo(boot("server 7/1", false));
  }
}
