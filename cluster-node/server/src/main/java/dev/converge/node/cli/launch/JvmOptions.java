package dev.converge.node.cli.launch;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * The options that depend on a JVM's version or on the user's own options.
 *
 * @param version the Java version, such as 25
 * @param chosen the user's options for that JVM, including the {@link #inherited} ones
 */
public record JvmOptions(int version, String chosen) {
  /** The environment variables from which every JVM takes options. */
  public static final List<String> VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  /** The option, up to the path, that reads an ahead-of-time cache. */
  public static final String READ_ARCHIVE = "-XX:AOTCache=";

  /** The option, up to the path, that writes an ahead-of-time cache on exit. */
  static final String WRITE_ARCHIVE = "-XX:AOTCacheOutput=";

  /**
   * The options for reading or writing an archive. The JVM then silently ignores one of other jars.
   * It also stores and loads no machine code, which would crash on a processor with fewer features
   * than the one that wrote it, as in a container image.
   */
  public static final List<String> WITH_ARCHIVE =
      List.of(
          "-Xlog:cds=off",
          "-Xlog:aot*=off",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-AOTAdapterCaching",
          // By default, code that the training did not optimize must get 100 to 250 times as hot as
          // without an archive before it is.
          "-XX:Tier0ProfileDelayFactor=1",
          "-XX:Tier2ProfileDelayFactor=1");

  /** From this Java version on, setting a final field by reflection needs a flag. */
  private static final int GUARDS_FINAL_FIELDS = 26;

  private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use\\w*GC\\b");

  private static final Pattern NO_OPTIMIZER = Pattern.compile("-XX:TieredStopAtLevel=[0-3]");
  private static final Pattern SHARING =
      Pattern.compile(
          "-Xshare:|-XX:(SharedArchiveFile|SharedClassListFile|DumpLoadedClassList"
              + "|ArchiveClassesAtExit|AOT(Cache|CacheOutput|Mode|Configuration))=");

  /** Returns the options that every JVM takes from its environment. */
  public static String inherited(Map<String, String> environment) {
    StringJoiner options = new StringJoiner(" ");
    for (String name : VARIABLES) {
      options.add(environment.getOrDefault(name, ""));
    }
    return options.toString();
  }

  /** Returns whether the user has chosen a garbage collector. The JVM refuses a second one. */
  public boolean choosesCollector() {
    return COLLECTOR.matcher(chosen).find();
  }

  /** Returns whether the user has configured class sharing. The JVM may then refuse an archive. */
  public boolean choosesSharing() {
    return SHARING.matcher(chosen).find();
  }

  /**
   * Returns the options for the training of an archive. A node never optimizes a method that a
   * training has compiled with C1 alone, so such a training records only classes.
   */
  List<String> training() {
    return NO_OPTIMIZER.matcher(chosen).find() ? List.of("-XX:-AOTRecordTraining") : List.of();
  }

  /** Returns the permissions for Pekko's mailboxes, SQLite, and decoding of ordinary classes. */
  public List<String> access() {
    List<String> options = new ArrayList<>();
    options.add("--sun-misc-unsafe-memory-access=allow");
    options.add("--enable-native-access=ALL-UNNAMED");
    if (version >= GUARDS_FINAL_FIELDS) {
      options.add("--enable-final-field-mutation=ALL-UNNAMED");
    }
    return options;
  }
}
