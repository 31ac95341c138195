package dev.converge.node.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The JIT compilers that the nodes of a local cluster can run with. */
public enum JitCompiler {
  /** C1 alone, which reaches its best speed far sooner. */
  QUICK(1),

  /** C1 and C2, which is faster after it has spent a minute of CPU time on each node. */
  FULL(4);

  /** The option's prefix. A user who sets it has made the choice. */
  static final String OPTION = "-XX:TieredStopAtLevel=";

  /** With fewer cores, C2 takes the CPU time that the node needs to warm up. */
  private static final int CORES_FOR_FULL = 2;

  /**
   * An interpreted request costs twenty compiled ones. By default, a long queue of compilations
   * raises the thresholds, and one compiler thread competes with dozens that interpret.
   */
  private static final List<String> EAGER =
      List.of(
          "-XX:Tier3InvocationThreshold=100",
          "-XX:Tier3MinInvocationThreshold=50",
          "-XX:Tier3CompileThreshold=2000",
          "-XX:Tier0InvokeNotifyFreqLog=6",
          "-XX:Tier3LoadFeedback=1000",
          "-XX:CICompilerCount=3",
          "-XX:-UseDynamicNumberOfCompilerThreads");

  private final int level;

  JitCompiler(int level) {
    this.level = level;
  }

  static JitCompiler forMachine(int cores, int nodes) {
    return cores < CORES_FOR_FULL * nodes ? QUICK : FULL;
  }

  List<String> options() {
    // C1 alone gets a code cache of only 48 MB, and the JVM stops compiling when that is full.
    List<String> options =
        new ArrayList<>(List.of(OPTION + level, "-XX:ReservedCodeCacheSize=240m"));
    if (this == QUICK) {
      options.addAll(EAGER);
      if (hasHugePagesOnRequest()) {
        // Page faults are a large part of a start, most of all in a virtual machine.
        options.add("-XX:+UseTransparentHugePages");
      }
    }
    return options;
  }

  private static boolean hasHugePagesOnRequest() {
    try {
      return Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"))
          .contains("[madvise]");
    } catch (IOException e) {
      return false; // not Linux, where the JVM would reject the option
    }
  }

  /** Explains an automatic choice. */
  String notice(int cores) {
    String machine = cores + (cores == 1 ? " core" : " cores");
    return this == QUICK
        ? "Using the quick JIT compiler on "
            + machine
            + "; --compiler full is faster after a minute."
        : "Using the full JIT compiler on " + machine + "; --compiler quick warms up sooner.";
  }
}
