package dev.converge.node.cli.local;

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

  private final int level;

  JitCompiler(int level) {
    this.level = level;
  }

  static JitCompiler forMachine(int cores, int nodes) {
    return cores < CORES_FOR_FULL * nodes ? QUICK : FULL;
  }

  List<String> options() {
    // C1 alone gets a code cache of only 48 MB, and the JVM stops compiling when that is full.
    return List.of(OPTION + level, "-XX:ReservedCodeCacheSize=240m");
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
