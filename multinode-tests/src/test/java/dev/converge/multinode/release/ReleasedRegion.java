package dev.converge.multinode.release;

import dev.converge.node.ConvergeNode;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A current worker opens the region that {@link RegionFixtureWriter} wrote with a release. */
@TestInstance(Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class ReleasedRegion {
  final Release release;
  private @Nullable Workers started;
  ConvergeNode node;

  ReleasedRegion(Release release) {
    this.release = release;
  }

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    started = new Workers(release, folder);
    node = started.open(release);
  }

  @AfterAll
  void stop() {
    if (started != null) {
      started.close();
    }
  }

  Workers workers() {
    return Objects.requireNonNull(started);
  }

  @Test
  @Order(1)
  void theDumpAndTheSharedDirectoryGiveTheRecordedAnswers() throws Exception {
    new RecordedAnswers(release).await(1, workers().http("eu-1"), path -> true);
    MixedRegion.assertResumed(workers());
  }
}
