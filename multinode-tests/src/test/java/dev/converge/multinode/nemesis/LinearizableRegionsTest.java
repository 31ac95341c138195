package dev.converge.multinode.nemesis;

import dev.converge.multinode.Layout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Works like {@link LinearizableNemesisTest} on two regions of two workers. */
@Tag("integration")
class LinearizableRegionsTest {
  @Test
  void historiesAreLinearizableWhilePartitionsMove(@TempDir Path folder) throws IOException {
    Path output = Layout.outputRoot().resolve("linearizable-regions");
    try (Regions regions = new Regions(folder, output, List.of("eu", "us"), "test.accounts = on");
        Recorder recorder = new Recorder(output.resolve("faults.jsonl"))) {
      regions.awaitWhole();
      AccountLoad load = new AccountLoad(regions.group, LinearizableNemesisTest.SEED, true);
      load.awaitProgress(regions.workers);
      regions.group.kill("eu-1");
      load.awaitProgress(List.of("eu-2", "us-1", "us-2"));
      regions.group.start("eu-1");
      regions.awaitWhole();
      // Its partitions move, and it wakes up as their former host.
      regions.group.pause("us-1");
      load.awaitProgress(List.of("eu-1", "eu-2", "us-2"));
      regions.group.resume("us-1");
      new Nemesis(regions, recorder, LinearizableNemesisTest.SEED)
          .run(LinearizableNemesisTest.TIME);
      load.awaitProgress(regions.workers);
      load.check();
    }
  }
}
