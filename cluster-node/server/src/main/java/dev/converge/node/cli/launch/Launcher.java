package dev.converge.node.cli.launch;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Tells a launcher script how to start the JVM of a command. The script starts that JVM itself, so
 * that it gets the arguments and signals unchanged.
 *
 * <p>Each line of output is {@code launch NAME="VALUE"}; the first word sets it apart from what an
 * agent may print. No value has a directory or a user's option, so none needs escaping or depends
 * on a console's code page.
 */
final class Launcher {
  private Launcher() {}

  /**
   * Prints nothing and fails if a checkout has to be built first.
   *
   * @param args {@code package} and its {@code lib}, or {@code checkout} or, after a build, {@code
   *     built}, and its root; then the command, if there is one
   */
  public static void main(String[] args) throws IOException {
    run(Runtime.version().feature(), args);
  }

  static void run(int version, String[] args) throws IOException {
    Map<String, String> environment = System.getenv();
    String log = environment.getOrDefault("CONVERGE_LOG", "");
    if (!List.of("", "text", "json").contains(log)) {
      Checkout.fail("CONVERGE_LOG must be text or json, not " + log + ".");
    }
    String command = args.length > 2 ? args[2] : "";
    Path archives = Path.of(args[1]);
    if (!args[0].equals("package")) {
      Checkout checkout = new Checkout(Path.of(args[1]), command);
      // A source that is dated in the future is newer than the build even right after that.
      if (args[0].equals("checkout") && !checkout.isReady()) {
        System.exit(1);
      }
      print("server", checkout.serverJar());
      print("examples", checkout.examplesJar());
      archives = checkout.target();
    }

    // These commands run a node, open many connections, or process all data.
    boolean takesOptions =
        List.of("node", "example", "migrate", "prepare", "replay", "java").contains(command);
    String own = takesOptions ? environment.getOrDefault("CONVERGE_JAVA_OPTS", "") : "";
    JvmOptions jvm = new JvmOptions(version, own + " " + JvmOptions.inherited(environment));
    Path archive = archives.resolve("classes-" + version + ".jsa");
    String sharing = "";
    if (command.equals("prepare")) {
      delete(archive.toFile());
      sharing = JvmOptions.WRITE_ARCHIVE;
    } else if (Files.exists(archive)) {
      print("prepared", "yes");
      sharing = jvm.choosesSharing() ? "" : JvmOptions.READ_ARCHIVE;
    }
    List<String> options = new ArrayList<>(sharing.isEmpty() ? List.of() : JvmOptions.WITH_ARCHIVE);
    // The user or the JVM selects the collector of a node or a program.
    if (!command.equals("node") && !command.equals("java") && !jvm.choosesCollector()) {
      options.add("-XX:+UseSerialGC");
    }
    options.addAll(jvm.access());
    options.addAll(defaults(command, jvm));
    print("archive", String.valueOf(archive.getFileName()));
    print("sharing", sharing);
    print("own", takesOptions ? "yes" : "");
    print("options", String.join(" ", options));
    print("chosen", "yes");
  }

  private static List<String> defaults(String command, JvmOptions jvm) {
    return switch (command) {
      case "node" -> ofNode(jvm);
      case "example" -> List.of("-Dconverge.log.level=WARN");
      case "prepare" -> jvm.training();
      case "migrate", "replay", "java" -> List.of();
      // These commands hold one page, which can have 16 MB of JSON.
      case "get", "list", "find", "history", "run", "feed", "data" ->
          List.of("-Xmx512m", "-XX:TieredStopAtLevel=1");
      // Other commands only send requests or supervise processes.
      default -> List.of("-Xmx64m", "-XX:TieredStopAtLevel=1");
    };
  }

  private static List<String> ofNode(JvmOptions jvm) {
    List<String> options = new ArrayList<>();
    // A node's memory follows its data. By default the heap starts at 1/64 of the machine's
    // memory, and the serial collector shrinks it only over four collections.
    if (!jvm.chosen().contains("-Xms") && !jvm.chosen().contains("-XX:Initial")) {
      options.addAll(List.of("-XX:InitialRAMPercentage=0.5", "-XX:-ShrinkHeapInSteps"));
    }
    // Its supervisor then restarts it.
    options.add("-XX:+ExitOnOutOfMemoryError");
    return options;
  }

  private static void delete(File archive) {
    if (!Checkout.delete(archive)) {
      Checkout.fail(
          ("Cannot replace " + archive + ". Run the command as the owner of that directory,")
              + " and on Windows stop the nodes first.");
    }
  }

  private static void print(String name, String value) {
    // Not +, whose first use adds noticeably to the run of this JVM.
    System.out.println(String.join("", "launch ", name, "=\"", value, "\""));
  }
}
