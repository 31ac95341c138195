package dev.converge.node.security;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.testing.LogCapture;
import dev.converge.node.testing.NodeFixture;
import dev.converge.replica.logging.Loggers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** One event is one line of the log, whatever an id contains. */
class IdsInLogsTest {
  private static final String ID = "a\nERROR forged\033[0m";
  private static final String SHOWN = "a\\u000aERROR forged\\u001b[0m";

  @RegisterExtension static final NodeFixture NODE = new NodeFixture();

  @Test
  @Tag("integration")
  void theErasureOfAnEntityLogsItsIdWithEscapes(@TempDir Path folder) throws Exception {
    NODE.start(folder.resolve("node"));
    LogCapture.logger("dev.converge.replica.journal.Eraser")
        .setLevel(ch.qos.logback.classic.Level.INFO);
    String path = "/v1/entities/counter/a%0AERROR%20forged%1B%5B0m";
    NODE.post(path, json("{'command':'increment'}")).expect(200);
    NODE.post(path + "/erase", json("{'reason':'asked'}"));

    await("the erasure is logged").until(() -> NODE.log().toString().contains("erased counter"));
    assertThat(NODE.log()).noneMatch(line -> line.contains(ID)).anyMatch(it -> it.contains(SHOWN));
    NODE.stop();
  }

  @Test
  void everyWayToLogEscapesArgumentsMessagesAndCauses() {
    Logger logger = Loggers.of(IdsInLogsTest.class);
    try (LogCapture log = new LogCapture()) {
      logger.warn("{} and {}", ID, 1);
      logger.warn("as a message: " + ID);
      logger.atWarn().addKeyValue("id", ID).log("fluent {}", ID);
      logger.error("failed", new IllegalStateException("outer", new RuntimeException(ID)));

      assertThat(log.containing(ID)).isEmpty();
      assertThat(log.containing(SHOWN))
          .hasSize(4)
          .last()
          .asString()
          .contains("IllegalStateException: outer");
    }
  }
}
