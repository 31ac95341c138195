package dev.converge.examples.boards;

import dev.converge.examples.web.InChromium;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class BoardsTest {
  @Test
  void twoUsersAndAnAnonymousReaderShareBoardsInChromium(@TempDir Path directory) throws Exception {
    InChromium.run(new Boards(), directory, "boards/test/e2e.js", "boards/test/input.e2e.js");
  }

  @Test
  void lostWorkIsShownInChromium(@TempDir Path directory) throws Exception {
    InChromium.run(new Boards(), directory, "boards/test/lost-work.e2e.js");
  }

  @Test
  void lostWorkIsShownInFirefox(@TempDir Path directory) throws Exception {
    InChromium.runInFirefox(new Boards(), directory, "boards/test/lost-work.e2e.js");
  }
}
