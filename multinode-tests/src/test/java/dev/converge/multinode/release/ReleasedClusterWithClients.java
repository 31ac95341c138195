package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.node.ConvergeNode;
import org.junit.jupiter.api.Test;

/** Adds a release's browser database, and its clients' work with current nodes. */
abstract class ReleasedClusterWithClients extends ReleasedCluster {
  ReleasedClusterWithClients(Release release, String settings) {
    super(release, settings);
  }

  @Test
  void aBrowserOpensItsDatabaseAndSendsItsPendingWrites() throws Exception {
    browser().openFixture();
  }

  @Test
  void theReleasedJavaScriptClientWorksWithCurrentNodes() throws Exception {
    browser().tour();
  }

  BrowserRelease browser() {
    assumeTrue(BrowserRelease.isAvailable(), "needs Chromium, Node.js and 'npm ci'");
    return new BrowserRelease(release, members.url(1), folder);
  }

  @Test
  void theReleasedJavaClientsWorkWithACurrentNode() throws Exception {
    // The tour needs entities and device names that the fixtures have used.
    Members empty = alone();
    ConvergeNode node = empty.start(1);
    try (node) {
      String output = release.run(folder, ClientTour.class, empty.url(1), folder.toString());
      String lib = release.requireJars().toRealPath().toString();
      assertThat(output).contains(lib + "/converge-client", lib + "/converge-edge-client");
    }
  }
}
