package dev.converge.node.cli.local;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command that starts a node's process: this JVM's own {@code java} and class path, and a main
 * class that understands {@code node --config FILE --supervised}. Immutable.
 *
 * @param mainClass the class with the main method
 * @param jvmOptions options of the JVM, after the defaults
 */
public record ChildCommand(String mainClass, List<String> jvmOptions) {
  /** The first Java that warns of what Pekko's mailboxes and SQLite need; later ones refuse it. */
  private static final int GUARDS_MEMORY = 24;

  /** From this Java version on, setting a final field by reflection needs a flag. */
  private static final int GUARDS_FINAL_FIELDS = 26;

  /** From this Java version on, native code no longer blocks G1. */
  private static final int PINS_REGIONS = 22;

  /** From this Java version on, the class data archive is an ahead-of-time cache. */
  private static final int HAS_AOT_CACHE = 25;

  private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use\\w*GC\\b");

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
    return Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
        .map(name -> System.getenv().getOrDefault(name, ""))
        .collect(Collectors.joining(" "));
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
    // Compile later: with the default thresholds, compiling takes half the CPU time of a start.
    options.addAll(
        List.of(
            "-XX:Tier3InvocationThreshold=600",
            "-XX:Tier3MinInvocationThreshold=300",
            "-XX:Tier3CompileThreshold=6000"));
    // But optimize sooner, even while the compiler is behind: code that still profiles is slow.
    options.addAll(List.of("-XX:Tier4InvocationThreshold=3000", "-XX:Tier4LoadFeedback=20"));
    String chosen = String.join(" ", jvmOptions) + " " + inherited;
    if (!COLLECTOR.matcher(chosen).find()) {
      // The serial collector stops a node for as long as it takes to trace the whole heap.
      options.add("-XX:+UseG1GC");
      // With the smaller default, each large request or response would waste most of a region.
      options.add("-XX:G1HeapRegionSize=4m");
      if (!HEAP_SIZE.matcher(chosen).find()) {
        options.addAll(SMALL_HEAP);
      }
    } else if (chosen.contains("-XX:+UseSerialGC")) {
      // The store lives in the old generation, which this collector keeps at two thirds by default.
      options.add("-XX:NewRatio=7");
    }
    if (javaVersion < PINS_REGIONS) {
      // Compression blocks collections for a moment. After two tries the JVM would report that it
      // is out of memory, although the heap is full of garbage.
      options.add("-XX:+UnlockDiagnosticVMOptions");
      options.add("-XX:GCLockerRetryAllocationCount=100");
    }
    if (javaVersion >= GUARDS_MEMORY) {
      options.add("--sun-misc-unsafe-memory-access=allow");
      options.add("--enable-native-access=ALL-UNNAMED");
    }
    if (javaVersion >= GUARDS_FINAL_FIELDS) {
      options.add("--enable-final-field-mutation=ALL-UNNAMED");
    }
    return options;
  }

  /** Returns the builder of the process: standard input is a pipe, the two outputs are one pipe. */
  ProcessBuilder process(Path config, Path log, Path folder) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(defaults(Runtime.version().feature(), inherited()));
    String classes = System.getenv("CONVERGE_CLASS_ARCHIVE");
    if (classes != null) {
      boolean isCache = Runtime.version().feature() >= HAS_AOT_CACHE;
      command.add((isCache ? "-XX:AOTCache=" : "-XX:SharedArchiveFile=") + classes);
      // Relocating the archive would give each node a private copy of all its pages.
      command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0"));
      command.add("-Xlog:cds=off");
      command.add(isCache ? "-Xlog:aot*=off" : "-Xlog:cds+dynamic=off");
    }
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
