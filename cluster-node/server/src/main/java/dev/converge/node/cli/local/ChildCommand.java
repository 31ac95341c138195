package dev.converge.node.cli.local;

import dev.converge.node.cli.launch.JvmOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The command that starts a node's process: this JVM's own {@code java} and class path, and a main
 * class that understands {@code node --config FILE --supervised}. Immutable.
 *
 * @param mainClass the class with the main method
 * @param jvmOptions options of the JVM, after the defaults
 */
public record ChildCommand(String mainClass, List<String> jvmOptions) {
  private static final Pattern HEAP_SIZE =
      Pattern.compile("-Xm[xsn]|-XX:\\w*(HeapSize|NewSize|RAMPercentage|Ratio)=");

  /**
   * Keeps the heap at about 200 MB until the data needs more. Otherwise G1 takes most of the
   * maximum under any load, which cannot be lower, because the node's limits follow from it.
   */
  private static final List<String> SMALL_HEAP =
      List.of(
          "-XX:InitialHeapSize=208m",
          // Grows only if pauses take a sixth of the time.
          "-XX:GCTimeRatio=5",
          // What a request keeps for a second dies young, and does not fill the old generation.
          "-XX:SurvivorRatio=4",
          "-XX:TargetSurvivorRatio=90",
          // Loading classes would otherwise start collections, which resize the heap.
          "-XX:MetaspaceSize=128m");

  public ChildCommand {
    jvmOptions = List.copyOf(jvmOptions);
  }

  /**
   * Creates a command with the JVM options from the environment variable {@code
   * CONVERGE_JAVA_OPTS}, if it is set.
   */
  public static ChildCommand of(String mainClass) {
    String options = System.getenv().getOrDefault("CONVERGE_JAVA_OPTS", "").trim();
    return new ChildCommand(
        mainClass, options.isEmpty() ? List.of() : List.of(options.split("\\s+")));
  }

  /** Returns a copy whose nodes use this compiler, whatever the other options say. */
  public ChildCommand with(JitCompiler compiler) {
    List<String> options = new ArrayList<>(compiler.options());
    jvmOptions.stream().filter(it -> !it.startsWith(JitCompiler.OPTION)).forEach(options::add);
    return new ChildCommand(mainClass, options);
  }

  /** Returns whether the options, or those in the environment, select a compiler. */
  boolean selectsCompiler() {
    return (jvmOptions + inherited()).contains(JitCompiler.OPTION);
  }

  private static String inherited() {
    return JvmOptions.inherited(System.getenv());
  }

  private JvmOptions jvm(int javaVersion, String inherited) {
    return new JvmOptions(javaVersion, String.join(" ", jvmOptions) + " " + inherited);
  }

  /**
   * Returns options for small, fast-starting JVMs that run side by side on a developer's machine.
   * An error of memory ends the process, and the supervisor starts it again. The JVM refuses two
   * collectors.
   *
   * @param inherited the options that a JVM takes from its environment
   */
  List<String> defaults(int javaVersion, String inherited) {
    List<String> options = new ArrayList<>(List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError"));
    // Inline less: several JVMs that share a few cores otherwise spend minutes on compiling.
    options.addAll(
        List.of("-XX:FreqInlineSize=70", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6"));
    JvmOptions jvm = jvm(javaVersion, inherited);
    if (!jvm.choosesCollector()) {
      // The serial collector stops a node for as long as it takes to trace the whole heap.
      options.add("-XX:+UseG1GC");
      // With the smaller default, each large request or response would waste most of a region.
      options.add("-XX:G1HeapRegionSize=4m");
      if (!HEAP_SIZE.matcher(jvm.chosen()).find()) {
        options.addAll(SMALL_HEAP);
      }
    } else if (jvm.chosen().contains("-XX:+UseSerialGC")) {
      // The store lives in the old generation, which this collector keeps at two thirds by default.
      options.add("-XX:NewRatio=7");
    }
    options.addAll(jvm.access());
    return options;
  }

  /**
   * Returns the options that use an ahead-of-time cache, unless the user's options rule that out.
   */
  List<String> sharing(String inherited, String archive) {
    if (jvm(Runtime.version().feature(), inherited).choosesSharing()) {
      return List.of();
    }
    List<String> options = new ArrayList<>(List.of(JvmOptions.READ_ARCHIVE + archive));
    options.addAll(JvmOptions.WITH_ARCHIVE);
    // Relocating the archive would give each node a private copy of all its pages.
    options.add("-XX:ArchiveRelocationMode=0");
    return options;
  }

  /** Returns the builder of the process: standard input is a pipe, the two outputs are one pipe. */
  ProcessBuilder process(Path config, Path log, Path folder) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(defaults(Runtime.version().feature(), inherited()));
    String classes = System.getenv("CONVERGE_CLASS_ARCHIVE");
    if (classes != null) {
      command.addAll(sharing(inherited(), classes));
    }
    // As ChildProcess reads them.
    command.addAll(List.of("-Dstdout.encoding=UTF-8", "-Dstderr.encoding=UTF-8"));
    command.add("-XX:ErrorFile=" + folder.resolve("jvm-crash.log"));
    command.add("-Dlogback.configurationFile=logback-file.xml");
    command.add("-Dlog.file=" + log);
    command.addAll(jvmOptions);
    command.addAll(List.of(mainClass, "node", "--config", config.toString(), "--supervised"));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    // In the environment, so that a list of processes stays readable.
    Map<String, String> environment = builder.environment();
    environment.put("CLASSPATH", System.getProperty("java.class.path"));
    return builder;
  }
}
