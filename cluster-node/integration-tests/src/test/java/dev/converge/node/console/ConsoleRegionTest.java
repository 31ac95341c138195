package dev.converge.node.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.region.TestRegion;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a worker, in a browser. {@code -Dconverge.screenshots=DIR} saves pictures. */
@Tag("integration")
class ConsoleRegionTest {
  @Test
  void theRegionPageFollowsPartitionsToTheirNewHost(@TempDir Path directory) throws Exception {
    try (TestRegion region = new TestRegion(directory, "eu", 4)) {
      region.start(1, 2);
      try (ConsolePage page = ConsolePage.open(directory, region.http(1))) {
        page.see(".headline", "1 region, no issues");
        page.see("footer", "Served by eu-1");

        page.press("Region");
        page.see("main", "2 workers, hosting 4 of 4 partitions");
        page.see("#workers", "eu-1 (serves this page) ready");
        page.see("#workers", "eu-2 ready");
        for (int partition = 0; partition < 4; partition++) {
          page.see("#hosts", partition + " active eu-" + region.hostOf(partition));
        }
        page.checkAccessibility();
        page.saveScreenshots("console-region");

        region.stop(2);
        page.see("main", "1 worker, hosting 4 of 4 partitions");
        page.see("#workers", "ready 0–3");
        page.go("#/health");
        page.see("#findings", "No issues");
        assertThat(page.texts("#partitions tbody tr")).hasSize(4);
        assertThat(page.takeErrors()).isEmpty();
      }
    }
  }
}
