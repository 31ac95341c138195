package dev.converge.edge.client.store;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.converge.edge.client.internal.store.JdbcDatabase;
import dev.converge.entity.internal.platform.SqliteLoader;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;

class OlderDriverTest {
  @Test
  void theLoaderDoesNotNeedTheClassesOfANewDriver() throws Exception {
    URL[] own = {location(JdbcDatabase.class), location(SqliteLoader.class)};
    try (URLClassLoader loader = new URLClassLoader(own, ClassLoader.getPlatformClassLoader())) {
      assertThatCode(() -> Class.forName(JdbcDatabase.class.getName() + "$Driver", true, loader))
          .doesNotThrowAnyException();
    }
  }

  private static URL location(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }
}
