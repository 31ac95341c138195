package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cli.launch.LauncherOfVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The script {@code converge}, with a {@code java} that only says how it would run a command. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh; .ci/windows tests converge.cmd")
class ConvergeScriptTest {
  private static final String CHECKOUT =
      "cluster-node/server/src/main/java/dev/converge/node/cli/launch/Checkout.java";

  @TempDir Path home;

  @BeforeEach
  void install() throws IOException {
    Files.createDirectories(home.resolve(CHECKOUT).getParent());
    Files.copy(Path.of("../..", CHECKOUT), home.resolve(CHECKOUT));
    Path target = Files.createDirectories(home.resolve("cluster-node/server/target"));
    Files.createFile(target.resolve("converge.built"));
    Files.createFile(target.resolve("converge-cluster-node-1.jar"));
    Path examples = Files.createDirectories(home.resolve("examples/target"));
    Files.createFile(examples.resolve("converge-examples-1.jar"));
    Files.createDirectory(examples.resolve("lib"));
    Files.copy(
        Path.of("../..", "converge"), home.resolve("converge"), StandardCopyOption.COPY_ATTRIBUTES);
  }

  private String run(int version, Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    Path java = Files.createDirectories(home.resolve("jdk/bin")).resolve("java");
    Files.writeString(
        java,
        """
        #!/bin/sh
        case $* in
          -version) echo 'openjdk version "%1$s.0.1"' >&2 ;;
          *launch.Launcher*) [ %1$s -ge 25 ] && shift 4 && exec '%2$s/bin/java' -cp '%3$s' %4$s %1$s "$@" ;;
          *Checkout.java*) exec '%2$s/bin/java' "$@" ;;
          *) echo "$LC_ALL $*" ;;
        esac
        """
            .formatted(
                version,
                System.getProperty("java.home"),
                Path.of("target/classes").toAbsolutePath()
                    + ":"
                    + Path.of("target/test-classes").toAbsolutePath(),
                LauncherOfVersion.class.getName()));
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.copy(java, java.resolveSibling("javac"), StandardCopyOption.REPLACE_EXISTING);
    ProcessBuilder script =
        new ProcessBuilder(home.resolve("converge").toString()).redirectErrorStream(true);
    script.command().addAll(List.of(arguments));
    script
        .environment()
        .keySet()
        .removeIf(name -> name.matches("LC_.*|LANG|CONVERGE_.*|.*JAVA.*_OPTIONS"));
    script.environment().put("CONVERGE_BUILD", "never");
    script.environment().putAll(environment);
    script.environment().put("JAVA_HOME", home.resolve("jdk").toString());
    return new String(script.start().getInputStream().readAllBytes(), UTF_8).trim();
  }

  private static Map<String, String> options(String options) {
    return Map.of("CONVERGE_JAVA_OPTS", options, "LC_ALL", "de_DE.UTF-8");
  }

  @Test
  void aNodeEndsWhenItIsOutOfMemoryAndHasTheCollectorOfItsOwner() throws Exception {
    assertThat(run(25, options("-Xmx8g -XX:+UseG1GC"), "node", "--config", "n.conf"))
        .isEqualTo(
            "de_DE.UTF-8 --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED"
                + " -XX:InitialRAMPercentage=0.5 -XX:-ShrinkHeapInSteps"
                + " -XX:+ExitOnOutOfMemoryError -Xmx8g -XX:+UseG1GC"
                + " dev.converge.node.cli.Main node --config n.conf");
    assertThat(run(25, options(""), "node")).doesNotContain("GC");
  }

  @Test
  void aNodeStartsWithTheHeapThatItsOwnerHasChosen() throws Exception {
    assertThat(run(25, options("-Xms2g"), "node")).doesNotContain("InitialRAM");
    assertThat(run(25, Map.of("JAVA_TOOL_OPTIONS", "-XX:InitialRAMPercentage=50"), "node"))
        .doesNotContain("InitialRAM");
  }

  @Test
  void optionsAddToTheDefaultsOfTheImage() throws Exception {
    String[] setting =
        Files.readAllLines(Path.of("../distribution/src/image/Dockerfile")).stream()
            .filter(line -> line.startsWith("ENV ") && line.contains("MaxRAMPercentage"))
            .findFirst()
            .orElseThrow()
            .substring("ENV ".length())
            .split("=", 2);
    Map<String, String> environment = new HashMap<>(Map.of(setting[0], setting[1]));
    assertThat(run(25, environment, "node")).contains("-XX:MaxRAMPercentage=60 dev.");
    environment.put("CONVERGE_JAVA_OPTS", "-Da=b");
    assertThat(run(25, environment, "node")).contains("-XX:MaxRAMPercentage=60 -Da=b dev.");
  }

  @Test
  void otherCommandsHaveTheSmallestCollectorUnlessOneIsNamed() throws Exception {
    assertThat(run(25, options("-Xmx1g"), "example")).contains("-XX:+UseSerialGC");
    assertThat(run(25, options("-XX:+UseZGC"), "example")).doesNotContain("-XX:+UseSerialGC");
    assertThat(run(25, options("-XX:+UseZGC"), "status"))
        .contains("-XX:+UseSerialGC")
        .doesNotContain("ZGC");
  }

  @Test
  void aCollectorFromTheEnvironmentIsTheOnlyOne() throws Exception {
    for (String name : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
      for (String value : List.of("-Da=b -XX:+UseG1GC", "'-XX:+UseZGC'")) {
        assertThat(run(25, Map.of(name, value), "status"))
            .endsWith("Main status")
            .doesNotContain("-XX:+UseSerialGC");
      }
    }
  }

  @Test
  void aUsersProgramGetsTheOptionsButKeepsItsCollector() throws Exception {
    assertThat(run(25, options("-Xmx3g"), "java"))
        .contains("--enable-native-access=ALL-UNNAMED")
        .endsWith("-Xmx3g")
        .doesNotContain("-XX:+UseSerialGC");
  }

  @Test
  void finalFieldsCanBeSetWhereJavaGuardsThem() throws Exception {
    String flag = "--enable-final-field-mutation=ALL-UNNAMED";
    assertThat(run(25, Map.of(), "node")).doesNotContain(flag);
    assertThat(run(26, Map.of(), "node")).contains(flag);
  }

  @Test
  void theLocaleCIsReplacedByOneThatHasAllCharacters() throws Exception {
    assertThat(run(25, Map.of(), "status")).startsWith("C.UTF-8 ");
    assertThat(run(25, Map.of("LANG", "POSIX"), "status")).startsWith("C.UTF-8 ");
    assertThat(run(25, Map.of("LC_ALL", "C"), "status")).startsWith("C.UTF-8 ");
    assertThat(run(25, Map.of("LANG", "de_DE.ISO-8859-1"), "status")).startsWith("-XX");
  }

  @Test
  void aFormOfTheLogThatIsNoneIsRefusedAsNothingWouldBeLogged() throws Exception {
    assertThat(run(25, Map.of("CONVERGE_LOG", "json"), "node")).contains("Main node");
    assertThat(run(25, Map.of("CONVERGE_LOG", "xml"), "node"))
        .isEqualTo("CONVERGE_LOG must be text or json, not xml.");
  }

  @Test
  void aCheckoutPreparesOnceForEachBuildAndOnlyToStartNodes() throws Exception {
    Map<String, String> building = Map.of("CONVERGE_BUILD", "");
    Path target = home.resolve("cluster-node/server/target");
    String preparing = "Creating an ahead-of-time cache";

    assertThat(run(25, building, "status")).doesNotContain(preparing);
    assertThat(run(25, building, "local")).contains(preparing, "Main local");
    assertThat(target.resolve("converge-build.log"))
        .content()
        .contains("AOTCacheOutput")
        .doesNotContain("AOTRecordTraining");
    assertThat(run(25, building, "node")).doesNotContain(preparing);

    Path prepared = target.resolve("converge.prepared-" + Runtime.version().feature());
    Files.setLastModifiedTime(prepared, FileTime.fromMillis(0));
    assertThat(run(25, building, "node")).as("newer jars").contains(preparing);
  }

  @Test
  void aCheckoutIsRebuiltWhenASourceChangesAndAFailureIsShown() throws Exception {
    Path maven = Files.createDirectory(home.resolve("maven")).resolve("mvn");
    Files.writeString(
        maven,
        """
        #!/bin/sh
        [ ! -e broken ] || { echo '[ERROR] A.java is broken'; exit 1; }
        mkdir examples/target/lib
        touch cluster-node/server/target/converge-cluster-node-2.jar examples/target/converge-examples-2.jar
        """);
    assertThat(maven.toFile().setExecutable(true)).isTrue();
    Map<String, String> building =
        Map.of("CONVERGE_BUILD", "", "PATH", maven.getParent() + ":" + System.getenv("PATH"));
    Path built = home.resolve("cluster-node/server/target/converge.built");

    Files.createDirectories(home.resolve("crdt/src/test"));
    assertThat(run(25, building, "classpath")).doesNotContain("uilding").contains("node-1.jar");
    Files.setLastModifiedTime(built, FileTime.fromMillis(0));
    assertThat(run(25, Map.of(), "classpath")).as("never").contains("node-1.jar");
    assertThat(run(25, building, "classpath")).contains("Rebuilding", "node-2.jar");
    assertThat(built.resolveSibling("converge-cluster-node-1.jar")).doesNotExist();

    Path future = Files.createFile(home.resolve("crdt/pom.xml"));
    Files.setLastModifiedTime(future, FileTime.from(Instant.now().plusSeconds(86_400)));
    assertThat(run(25, building, "status")).contains("Rebuilding").endsWith("Main status");

    Files.createFile(home.resolve("broken"));
    Files.delete(built);
    assertThat(run(25, building, "status"))
        .contains("for first use", "A.java is broken", "The build failed")
        .doesNotContain("Main");
    assertThat(run(25, Map.of(), "status")).startsWith("Converge is not built.");
  }

  @Test
  void anOldJavaIsNamed() throws Exception {
    assertThat(run(21, Map.of(), "status")).contains("needs Java 25 or newer", "is Java 21");
  }

  @Test
  void theArchiveIsOmittedIfTheUserConfiguresClassSharing() throws Exception {
    Files.createFile(home.resolve("cluster-node/server/target/classes-25.jsa"));
    assertThat(run(25, options("-Xshare:off"), "node")).doesNotContain("AOTCache");
    assertThat(run(25, Map.of("JAVA_TOOL_OPTIONS", "-Xshare:auto"), "status"))
        .doesNotContain("AOTCache");
    assertThat(run(25, options("-Xshare:off"), "status")).as("not for it").contains("AOTCache");
  }

  @Test
  void aPackageRunsFromItsOwnJarsAndSharesClassesOnceTheyArePrepared() throws Exception {
    Path root = Files.createDirectory(home.resolve("a package"));
    Path lib = Files.createDirectories(root.resolve("lib"));
    Path bin = Files.createDirectories(root.resolve("bin"));
    Files.move(home.resolve("converge"), bin.resolve("converge"));
    Files.createSymbolicLink(home.resolve("converge"), bin.resolve("converge"));

    String portable = "-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching";
    String cache = lib.toRealPath().resolve("classes-25.jsa").toString();
    assertThat(run(25, Map.of(), "node")).doesNotContain("AOTCache");
    assertThat(run(25, Map.of(), "prepare")).contains("-XX:AOTCacheOutput=" + cache, portable);
    assertThat(run(25, Map.of(), "prepare")).doesNotContain("AOTRecordTraining");
    assertThat(run(25, Map.of("CONVERGE_JAVA_OPTS", "-XX:TieredStopAtLevel=1"), "prepare"))
        .as("profiles that would keep a node from optimizing")
        .contains("-XX:-AOTRecordTraining");
    Files.createFile(Path.of(cache));
    assertThat(run(25, Map.of(), "node"))
        .contains("-XX:AOTCache=" + cache, "-Xlog:aot*=off", portable);
    assertThat(run(26, Map.of(), "node")).as("another Java").doesNotContain("AOTCache");
    assertThat(run(25, Map.of(), "classpath")).isEqualTo(lib.toRealPath() + "/*");
  }
}
