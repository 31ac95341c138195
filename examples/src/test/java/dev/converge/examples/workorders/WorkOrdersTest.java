package dev.converge.examples.workorders;

import dev.converge.examples.web.InChromium;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class WorkOrdersTest {
  @Test
  void twoUsersWorkTogetherInChromium(@TempDir Path directory) throws Exception {
    InChromium.run(
        new WorkOrders(), directory, "work-orders/test/e2e.js", "work-orders/test/input.e2e.js");
  }

  @Test
  void lostWorkIsShownInChromium(@TempDir Path directory) throws Exception {
    InChromium.run(new WorkOrders(), directory, "work-orders/test/lost-work.e2e.js");
  }

  @Test
  void lostWorkIsShownInFirefox(@TempDir Path directory) throws Exception {
    InChromium.runInFirefox(new WorkOrders(), directory, "work-orders/test/lost-work.e2e.js");
  }

  @Test
  void randomHistoriesLoseNoWriteInSilence(@TempDir Path directory) throws Exception {
    InChromium.run(new WorkOrders(), directory, "work-orders/test/histories.js");
  }
}
