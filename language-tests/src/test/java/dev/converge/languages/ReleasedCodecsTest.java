package dev.converge.languages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.StoredStates;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * The samples under the jars of release 0.6.0 and under this version, which finds the modules of
 * Scala and Kotlin. Each must read what the other writes, if the release stored it correctly.
 * {@code -Dconverge.jars=DIRECTORY} selects those of another build.
 */
class ReleasedCodecsTest {
  private static final String RELEASE = "9c1ad218";
  private static Class<?> released;

  @BeforeAll
  static void load() throws Exception {
    Process jars = new ProcessBuilder("../multinode-tests/release-jars", RELEASE).start();
    List<String> errors = jars.errorReader().lines().toList();
    assertThat(jars.waitFor()).as("%s", errors).isZero();
    List<URL> path = new ArrayList<>();
    String lib = "../multinode-tests/target/release/" + RELEASE + "/lib";
    for (File jar : new File(System.getProperty("converge.jars", lib)).listFiles()) {
      path.add(jar.toURI().toURL());
    }
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      path.add(Path.of(entry).toUri().toURL());
    }
    released =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())
            .loadClass(Codecs.class.getName());
  }

  @TestFactory
  @SuppressWarnings("unchecked")
  Stream<DynamicTest> both_versions_read_each_other_and_raise_no_false_alarm() throws Exception {
    var old =
        (Map<String, Map<String, Function<Object, Object>>>) released.getMethod("all").invoke(null);
    List<DynamicTest> tests = new ArrayList<>();
    Codecs.all()
        .forEach((name, now) -> {
          var then = old.get(name);
          for (String kind : List.of("event", "state")) {
            if (IntStream.range(0, 6).allMatch(n -> isRight(then, kind, n))) {
              tests.add(DynamicTest.dynamicTest(name + " " + kind, () -> compare(then, now, kind)));
            }
          }
        });
    assertThat(tests.stream().map(DynamicTest::getDisplayName))
        .contains(
            "scala.Plain event",
            "kotlin.named.NamedBean event",
            "kotlin.named.NamedValue state",
            "Simple state")
        .doesNotContain("scala.Account state", "Paid event", "Evicting state");
    return tests.stream();
  }

  private static boolean isRight(Map<String, Function<Object, Object>> codecs, String kind, int n) {
    try {
      return passed(codecs, codecs, kind, n).equals(codecs.get("expected " + kind).apply(n));
    } catch (RuntimeException refused) {
      return false;
    }
  }

  private static Object passed(
      Map<String, Function<Object, Object>> from,
      Map<String, Function<Object, Object>> to,
      String kind,
      int n) {
    return to.get("read " + kind).apply(from.get("write " + kind).apply(n));
  }

  private static void compare(
      Map<String, Function<Object, Object>> then,
      Map<String, Function<Object, Object>> now,
      String kind) {
    for (int n = 0; n < 6; n++) {
      Object expected = now.get("expected " + kind).apply(n);
      assertThat(passed(then, now, kind, n)).as("written by the release").isEqualTo(expected);
      assertThat(passed(now, then, kind, n)).as("read by the release").isEqualTo(expected);
      if (kind.equals("event")) {
        assertThat(now.get("accept event").apply(n)).isNotNull();
      } else if (now.get("hash version").apply(n).equals(1)) {
        assertThat(now.get("hash").apply(n)).as("hash").isEqualTo(then.get("hash").apply(n));
      }
    }
    assertThat(now.get("fingerprint").apply(kind)).isEqualTo(then.get("fingerprint").apply(kind));
  }

  @Test
  void the_built_in_types_are_still_compared_with_nodes_of_the_release() throws Exception {
    assertThat(Codecs.builtIn())
        .containsKeys("counter", "claim", "converge.telemetry")
        .isEqualTo(released.getMethod("builtIn").invoke(null));
    assertThat(Codecs.types()).allMatch(it -> StoredStates.hashVersion(it.states()) > 0);
  }
}
