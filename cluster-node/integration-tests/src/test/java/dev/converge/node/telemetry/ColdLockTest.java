package dev.converge.node.telemetry;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ColdLockTest {
  @Test
  void theNextHostWaitsForThePreviousOneButOtherPartitionsDoNot(@TempDir Path root)
      throws IOException {
    Closeable previous = ColdLock.in(root, 1).take();

    assertThatThrownBy(() -> ColdLock.in(root, 1).take()).hasMessageContaining("previous host");
    ColdLock.in(root, 2).take().close();

    previous.close();
    ColdLock.in(root, 1).take().close();
  }
}
