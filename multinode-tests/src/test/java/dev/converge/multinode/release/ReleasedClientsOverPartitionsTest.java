package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Release 2 beside a node with four partitions, which it knows nothing of. */
@Tag("integration")
class ReleasedClientsOverPartitionsTest {
  private static final Config FOUR =
      ConfigFactory.parseString("converge.partitions.count = 4, pekko.fail-mixed-versions = off");

  @TempDir Path folder;
  private Members members;
  private ConvergeNode node;

  @BeforeEach
  void start() throws Exception {
    members = new Members(folder);
    members.leaveAlone(1);
    node = ConvergeNode.start(members.config(1), FOUR);
  }

  @AfterEach
  void stop() {
    node.stop();
  }

  @Test
  void theReleasedJavaClientsWork() throws Exception {
    assertThat(Release.SECOND.run(folder, ClientTour.class, members.url(1), folder.toString()))
        .contains("/5a07fdc5/lib/converge-client", "/5a07fdc5/lib/converge-edge-client");
    UpgradedDevices.assertVanGoesOn(members.url(1), folder);
  }

  @Test
  void theReleasedJavaScriptClientWorks() throws Exception {
    assumeTrue(BrowserRelease.isAvailable(), "needs Chromium, Node.js and 'npm ci'");
    new BrowserRelease(Release.SECOND, members.url(1), folder).tour();
  }

  @Test
  void theReleasedNodeRefusesPartitionedData() {
    Release.SECOND.requireJars();
    node.stop();
    assertThatThrownBy(() -> ReleasedNode.start(Release.SECOND, members.config(1)).close())
        .hasStackTraceContaining("partitioned");
  }
}
