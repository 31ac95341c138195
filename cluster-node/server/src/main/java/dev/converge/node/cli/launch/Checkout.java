package dev.converge.node.cli.launch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The build of a checkout, on first use and when sources have changed. The launcher scripts run
 * this file as a source program, so it can use no other class of Converge.
 */
final class Checkout {
  private static final boolean IS_WINDOWS = File.separatorChar == '\\';
  private static final Pattern UNUSED = Pattern.compile("/data|.*/(target|node_modules|\\.[^/]*)");
  private static final Pattern INPUT =
      Pattern.compile("/src/main|/edge/js/|/examples/(work-orders/|boards/|template)|/pom\\.xml$");
  private static final Pattern MODULE =
      Pattern.compile("\\[INFO] Building (Converge\\S* \\S*) .*\\[(\\d+/\\d+)]");

  private final Path root;
  private final String command;
  private final Path target;
  private final Path examples;
  private final Path built;
  private final Path prepared;
  private final Path log;

  Checkout(Path root, String command) {
    this.root = root;
    this.command = command;
    this.target = root.resolve("cluster-node/server/target");
    this.examples = root.resolve("examples/target");
    this.built = target.resolve("converge.built");
    this.prepared = target.resolve("converge.prepared-" + Runtime.version().feature());
    this.log = target.resolve("converge-build.log");
  }

  /**
   * Builds what a command needs.
   *
   * @param args the root of the checkout, and the command if there is one
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Checkout checkout = new Checkout(Path.of(args[0]), args.length > 1 ? args[1] : "");
    if (mayBuild()) {
      checkout.update();
    } else if (!checkout.isBuilt()) {
      fail("Converge is not built. Run it once without CONVERGE_BUILD=never.");
    }
  }

  private static boolean mayBuild() {
    return !"never".equals(System.getenv("CONVERGE_BUILD"));
  }

  boolean isReady() throws IOException {
    return isBuilt() && !(mayBuild() && (isStale() || isUnprepared()));
  }

  /** Returns the directory of the server's jar and the ahead-of-time caches. */
  Path target() {
    return target;
  }

  String serverJar() {
    return jar(target, "converge-cluster-node-");
  }

  String examplesJar() {
    return jar(examples, "converge-examples-");
  }

  /** Returns the name of a module's main jar, or the empty string. */
  private static String jar(Path directory, String prefix) {
    for (String name : names(directory.toFile())) {
      if (name.startsWith(prefix) && name.matches(".*(?<!-sources|-javadoc|-tests)\\.jar")) {
        return name;
      }
    }
    return "";
  }

  private static List<String> names(File directory) {
    String[] names = directory.list();
    return names == null ? List.of() : List.of(names);
  }

  private boolean isBuilt() {
    return Files.exists(built)
        && Files.isDirectory(examples.resolve("lib"))
        && !serverJar().isEmpty()
        && !examplesJar().isEmpty();
  }

  private boolean isStale() throws IOException {
    return hasInputAfter(Files.getLastModifiedTime(built), root, "");
  }

  /** Checks directories too, to detect deleted files. */
  private static boolean hasInputAfter(FileTime time, Path directory, String path)
      throws IOException {
    for (String name : names(directory.toFile())) {
      String relative = String.join("/", path, name);
      BasicFileAttributes entry;
      try {
        entry =
            Files.readAttributes(
                directory.resolve(name), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      } catch (NoSuchFileException e) {
        continue; // such as an editor's temporary file
      }
      boolean isNewer = entry.lastModifiedTime().compareTo(time) > 0;
      if ((isNewer || entry.isDirectory())
          && !UNUSED.matcher(relative).matches()
          && ((isNewer && INPUT.matcher(relative).find())
              || (entry.isDirectory() && hasInputAfter(time, directory.resolve(name), relative)))) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the command starts nodes from jars for which no archive was attempted. */
  private boolean isUnprepared() {
    // With a JDK for Windows, recording the classes took minutes.
    return !IS_WINDOWS
        && (command.equals("local") || command.equals("node"))
        && target.resolve(serverJar()).toFile().lastModified() > prepared.toFile().lastModified();
  }

  /** Runs one build at a time, even if several commands start concurrently. */
  private void update() throws IOException, InterruptedException {
    Path lock = Files.createDirectories(target).resolve("converge-build.lock");
    try (FileChannel channel = FileChannel.open(lock, CREATE, WRITE)) {
      if (channel.tryLock() == null) {
        System.err.println("Waiting for the build of another converge command.");
        channel.lock();
      }
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(
                  () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy)));
      if (!isBuilt()) {
        build("Building Converge for first use.");
      } else if (isStale()) {
        build("Rebuilding Converge: sources have changed.");
      }
      if (isUnprepared()) {
        prepare();
      }
    }
  }

  private void build(String title) throws IOException, InterruptedException {
    deleteBuild();
    ProcessBuilder builder = new ProcessBuilder(maven(), "-B", "--no-transfer-progress", "-T2");
    builder.command().addAll(List.of("-Prun", "-pl", "cluster-node/server,examples"));
    builder.command().addAll(List.of("-am", "package"));
    Map<String, String> environment = builder.environment();
    // The build is too short to benefit from the C2 compiler.
    environment.put(
        "MAVEN_OPTS", "-XX:TieredStopAtLevel=1 " + environment.getOrDefault("MAVEN_OPTS", ""));
    Process maven = start(builder, Redirect.to(log.toFile()));
    boolean isTerminal = Boolean.getBoolean("terminal");
    int seconds = 0;
    do {
      if (isTerminal) {
        System.err.print("\r\033[K" + title + " (" + seconds + " s) " + progress());
      } else if (seconds % 10 == 0) {
        System.err.println(title + " (" + seconds + " s) " + progress());
      }
      seconds++;
    } while (!maven.waitFor(1, TimeUnit.SECONDS));
    System.err.print(isTerminal ? "\r\033[K" : "");
    if (maven.exitValue() != 0) {
      List<String> lines = Files.readAllLines(log, ISO_8859_1);
      List<String> errors = lines.stream().filter(it -> it.matches("\\[ERROR] .+")).toList();
      List<String> shown =
          errors.isEmpty() ? lines.subList(Math.max(0, lines.size() - 5), lines.size()) : errors;
      // The bytes are passed on as they are, in whatever encoding Maven wrote them.
      shown.stream()
          .limit(5)
          .forEach(it -> System.err.writeBytes((it + "\n").getBytes(ISO_8859_1)));
      fail("The build failed; see " + log + " for the full output.");
    }
    Files.writeString(built, "\n");
    System.err.print(isTerminal ? "Built in " + seconds + " s.\n" : "");
  }

  /**
   * Deletes the jars instead of overwriting them, so that running nodes are not affected. Windows
   * refuses that for the server's jar, which every node has open, before anything else is gone.
   */
  private void deleteBuild() {
    if (!serverJar().isEmpty()) {
      deleteOrFail(target.resolve(serverJar()));
    }
    for (Path directory : List.of(target, examples)) {
      for (String name : names(directory.toFile())) {
        if (name.matches(".*\\.(jar|jsa|built)|lib")) {
          deleteOrFail(directory.resolve(name));
        }
      }
    }
  }

  private static void deleteOrFail(Path path) {
    if (!delete(path.toFile())) {
      fail(
          ("Cannot rebuild Converge, because " + path + " cannot be deleted. Stop the nodes that")
              + " use it, or set CONVERGE_BUILD=never to run the existing build.");
    }
  }

  /** Deletes a file or a directory, and returns whether it is gone. */
  static boolean delete(File file) {
    if (!Files.isSymbolicLink(file.toPath())) {
      for (String name : names(file)) {
        delete(new File(file, name));
      }
    }
    // Windows deletes no read-only file, such as an ahead-of-time cache.
    return file.delete() || !file.exists() || (file.setWritable(true) && file.delete());
  }

  private String maven() {
    String suffix = IS_WINDOWS ? ".cmd" : "";
    for (String directory : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)) {
      File program = new File(directory, "mvn" + suffix);
      if (program.isFile() && program.canExecute()) {
        return program.getAbsolutePath();
      }
    }
    return root.resolve("mvnw" + suffix).toString();
  }

  /** Returns the module that Maven has started last. */
  private String progress() throws IOException {
    String last = "";
    for (Matcher line = MODULE.matcher(Files.readString(log, ISO_8859_1)); line.find(); ) {
      last = line.group(2) + " " + line.group(1);
    }
    return last;
  }

  /** Nodes also start without the cache, so a failure is ignored, and not repeated. */
  private void prepare() throws IOException, InterruptedException {
    System.err.println("Creating an ahead-of-time cache for faster startup.");
    ProcessBuilder builder =
        new ProcessBuilder(root.resolve("converge").toString(), "prepare", "--training", "0");
    builder.environment().put("CONVERGE_BUILD", "never");
    builder.environment().remove("CONVERGE_JAVA_OPTS");
    start(builder, Redirect.appendTo(log.toFile())).waitFor();
    Files.writeString(prepared, "\n");
  }

  private Process start(ProcessBuilder builder, Redirect output) throws IOException {
    Process process =
        builder.directory(root.toFile()).redirectErrorStream(true).redirectOutput(output).start();
    process.getOutputStream().close();
    return process;
  }

  static void fail(String message) {
    System.err.println(message);
    System.exit(1);
  }
}
