package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameCacheTest {
  /** Prints the times that the JDK uses, in a JVM of its own, which reads them only once. */
  static final class Probe {
    private Probe() {}

    public static void main(String[] args) {
      Runtime.getRuntime().addShutdownHook(new Thread(Probe::print));
      Main.main(new String[] {"--version"});
    }

    private static void print() {
      try {
        Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
        System.out.println(
            "found "
                + policy.getMethod("get").invoke(null)
                + ", absent "
                + policy.getMethod("getNegative").invoke(null)
                + ".");
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(e.getMessage(), e);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"-Dnothing=0, 1", "-Dsun.net.inetaddr.ttl=60, 60"})
  void theProgramCachesNamesForASecondUnlessTheUserHasChosen(String option, int seconds)
      throws Exception {
    Process probe =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-exports=java.base/sun.net=ALL-UNNAMED",
                option,
                "-cp",
                System.getProperty("java.class.path"),
                Probe.class.getName())
            .redirectErrorStream(true)
            .start();

    assertThat(probe.getInputStream()).asString(UTF_8).contains("found " + seconds + ", absent 1.");
  }
}
