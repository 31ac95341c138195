package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cli.local.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 0.4.0 gave handlers the original objects, so its states are those of a plain loop. */
@Tag("integration")
class OrdinaryStatesTest {
  private static final String STATES =
      "[lines=3, counts={apple=1, tea=2}, viewed=[tea, Tea, apple], account=tea, member=80]";

  @Test
  void theJournalsOfTheFourthReleaseGiveItsStates(@TempDir Path folder) throws Exception {
    Path data = folder.resolve("data");
    int port = FreePorts.row(2, new Random());
    Release.FOURTH.run(folder, OrdinaryStates.class, "" + data, "" + port, "tea", "Tea", "apple");
    assertThat(Release.FOURTH.run(folder, OrdinaryStates.class, "" + data, "" + port))
        .contains(STATES);

    assertThat(OrdinaryStates.run(data, port, List.of())).isEqualTo(STATES);
    assertThat(OrdinaryStates.run(data, port, List.of("TEA")))
        .contains("lines=4", "tea=3", "apple, TEA]", "account=tea", "member=80");
  }
}
