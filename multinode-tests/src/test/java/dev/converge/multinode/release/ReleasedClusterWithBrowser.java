package dev.converge.multinode.release;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;

/** Adds a release's browser database. */
abstract class ReleasedClusterWithBrowser extends ReleasedCluster {
  ReleasedClusterWithBrowser(Release release, String settings) {
    super(release, settings);
  }

  @Test
  void aBrowserOpensItsDatabaseAndSendsItsPendingWrites() throws Exception {
    browser().openFixture();
  }

  BrowserRelease browser() {
    assumeTrue(BrowserRelease.isAvailable(), "needs Chromium, Node.js and 'npm ci'");
    return new BrowserRelease(release, members.url(1), folder);
  }
}
