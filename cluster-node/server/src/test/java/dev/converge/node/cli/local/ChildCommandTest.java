package dev.converge.node.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ChildCommandTest {
  private static List<String> defaults(int javaVersion, String... options) {
    return new ChildCommand("Main", List.of(options)).defaults(javaVersion, "");
  }

  @Test
  void thereIsOneCollector() {
    assertThat(defaults(25, "-Xmx1g")).contains("-XX:+UseG1GC");
    assertThat(defaults(25, "-Xmx1g", "-XX:+UseZGC")).doesNotContain("-XX:+UseG1GC");
  }

  @Test
  void theFullCompilerNeedsTwoCoresForEachNode() {
    assertThat(JitCompiler.forMachine(5, 3)).isEqualTo(JitCompiler.QUICK);
    assertThat(JitCompiler.forMachine(6, 3)).isEqualTo(JitCompiler.FULL);
    assertThat(JitCompiler.forMachine(2, 1)).isEqualTo(JitCompiler.FULL);
  }

  @Test
  void aChosenCompilerReplacesTheLevelButNoOtherOption() {
    String cache = "-XX:ReservedCodeCacheSize=64m";
    ChildCommand command = new ChildCommand("Main", List.of("-XX:TieredStopAtLevel=1", cache));
    assertThat(command.selectsCompiler()).isTrue();
    assertThat(command.with(JitCompiler.FULL).jvmOptions())
        .contains("-XX:TieredStopAtLevel=4")
        .doesNotContain("-XX:TieredStopAtLevel=1")
        .endsWith(cache);
  }

  @Test
  void theHeapIsKeptSmallUnlessItsOwnerSizesIt() {
    String initial = "-XX:InitialHeapSize=208m";
    assertThat(defaults(25, "-Xss1m")).contains("-Xmx512m", initial);
    for (String own : List.of("-Xmx128m", "-Xms64m", "-XX:MaxHeapSize=8g", "-XX:+UseSerialGC")) {
      assertThat(defaults(25, own)).as(own).doesNotContain(initial);
    }
    assertThat(new ChildCommand("Main", List.of()).defaults(25, "-XX:GCTimeRatio=19"))
        .doesNotContain("-XX:GCTimeRatio=5");
  }

  @Test
  void aCollectorFromTheEnvironmentIsRespected() {
    assertThat(new ChildCommand("Main", List.of()).defaults(25, "-Xss1m -XX:+UseSerialGC"))
        .doesNotContain("-XX:+UseG1GC")
        .contains("-XX:NewRatio=7");
  }

  @Test
  void theArchiveIsOmittedIfTheUserConfiguresClassSharing() {
    ChildCommand plain = new ChildCommand("Main", List.of("-Xmx1g"));
    assertThat(plain.sharing("", "a.jsa"))
        .contains("-XX:AOTCache=a.jsa")
        .containsSubsequence(
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTAdapterCaching",
            "-XX:ArchiveRelocationMode=0");
    assertThat(plain.sharing("-XX:SharedArchiveFile=own.jsa", "a.jsa")).isEmpty();
    assertThat(new ChildCommand("Main", List.of("-Xshare:off")).sharing("", "a.jsa")).isEmpty();
  }

  @Test
  void memoryThatPekkoNeedsIsAllowed() {
    assertThat(defaults(25)).contains("--sun-misc-unsafe-memory-access=allow");
  }

  @Test
  void aNodeThatRanOutOfMemoryIsNotCalledByItsExitCode() {
    assertThat(Announcer.ended(3)).startsWith("ran out of memory");
    assertThat(Announcer.ended(1)).isEqualTo("exited with code 1");
  }

  @Test
  void finalFieldsCanBeSetWhereJavaGuardsThem() {
    String flag = "--enable-final-field-mutation=ALL-UNNAMED";
    assertThat(defaults(25)).doesNotContain(flag);
    assertThat(defaults(26)).contains(flag);
  }
}
