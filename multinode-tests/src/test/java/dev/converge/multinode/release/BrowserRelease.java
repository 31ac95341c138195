package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs the steps of {@code edge/js/test/release.js} in Chromium, and those of {@code
 * release-sqlite.js} in Node.js, against one node.
 */
final class BrowserRelease {
  /** The origin of the script's page, which the node must allow. */
  static final String ORIGIN = "http://app.localhost";

  private static final Path CURRENT_CLIENT = Path.of("../edge/js/client");

  private final Release release;
  private final String node;
  private final Path folder;

  BrowserRelease(Release release, String node, Path folder) {
    this.release = release;
    this.node = node;
    this.folder = folder;
  }

  static boolean isAvailable() {
    return Files.isDirectory(Path.of("../node_modules/playwright-core"))
        && (System.getenv("CHROMIUM") != null
            || Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(entry -> Files.isExecutable(Path.of(entry, "chromium"))));
  }

  /**
   * Has the released client write its databases, and stores them with snapshots of their contents.
   */
  void writeFixture() throws Exception {
    Path profile = folder.resolve("profile");
    step("write", clientOf(release), profile, release.file("browser.json"));
    Zip.pack(profile.resolve("Default/IndexedDB"), release.file("browser.zip"));
    sqliteStep("write", release);
    Zip.pack(folder.resolve("sqlite"), release.file("sqlite.zip"));
  }

  /** Opens the released database with the current client, and sends its pending writes. */
  void openFixture() throws Exception {
    Path profile = folder.resolve("profile");
    Zip.unpack(release.file("browser.zip"), profile.resolve("Default"));
    step("open", CURRENT_CLIENT, profile, release.file("browser.json"));
  }

  /** Does the same with the SQLite databases of a device and a hub, beside the latest release. */
  void openSqliteFixture() throws Exception {
    Zip.unpack(release.file("sqlite.zip"), folder);
    sqliteStep("open", Release.LATEST);
  }

  /** Runs a step of {@code release-reset.js}, with the released client or the current one. */
  void resetStep(String step, boolean isReleased, Path database) throws Exception {
    String client = (isReleased ? clientOf(release) : CURRENT_CLIENT).resolve("..").toString();
    run("node", "../edge/js/test/release-reset.js", step, node, client, database.toString());
  }

  private void sqliteStep(String step, Release other) throws Exception {
    String released = clientOf(other).resolve("..").toString();
    run("node", "../edge/js/test/release-sqlite.js", step, node, released, folder + "/sqlite");
  }

  /** Runs the released client over both transports. */
  void tour() throws Exception {
    step("tour", clientOf(release), folder.resolve("tour-profile"), folder.resolve("unused.json"));
  }

  /** Runs the current client over both transports. */
  void tourOfCurrentClient() throws Exception {
    step("tour", CURRENT_CLIENT, folder.resolve("tour-profile"), folder.resolve("unused.json"));
  }

  private Path clientOf(Release release) throws Exception {
    run("tar", "-xzf", release.client().toString(), "-C", folder.toString());
    return folder.resolve("package/client");
  }

  private void step(String step, Path client, Path profile, Path snapshot) throws Exception {
    String script = "../edge/js/test/release.js";
    run("node", script, step, node, client.toString(), profile.toString(), snapshot.toString());
  }

  private void run(String... command) throws Exception {
    Path log = folder.resolve("browser.log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean passed = process.waitFor(4, TimeUnit.MINUTES) && process.exitValue() == 0;
      assertThat(passed).as("%s", Files.readString(log)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
