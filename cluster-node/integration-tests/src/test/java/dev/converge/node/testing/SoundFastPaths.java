package dev.converge.node.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.entity.storage.FastPath;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Fails a test during which a {@link FastPath} has hidden an unexpected exception. */
public final class SoundFastPaths implements BeforeEachCallback, AfterEachCallback {
  private Map<FastPath, Long> before;

  private static Map<FastPath, Long> counts() {
    Map<FastPath, Long> counts = new EnumMap<>(FastPath.class);
    for (FastPath path : FastPath.values()) {
      counts.put(path, path.unexpectedFailures());
    }
    return counts;
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    before = counts();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    assertThat(counts())
        .as("the unexpected failures of fast paths; the log has the first of each")
        .isEqualTo(before);
  }
}
