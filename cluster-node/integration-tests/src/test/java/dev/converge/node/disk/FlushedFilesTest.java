package dev.converge.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.node.cli.Main;
import dev.converge.node.files.DirectoryStore;
import dev.converge.node.files.FileKey;
import dev.converge.node.json.Json;
import dev.converge.node.testing.NodeFixture;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches and fails the flushes of real processes, with {@code strace}. */
@Tag("integration")
class FlushedFilesTest {
  private static final FileKey PHOTO = new FileKey(new EntityKey("job", "1"), "a".repeat(64));

  @RegisterExtension static final NodeFixture NODE = new NodeFixture();
  @TempDir Path folder;

  private record Run(int exitCode, String output, List<String> calls) {}

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/strace")), "needs strace");
    NODE.start(data.resolve("node"));
    NODE.post("/v1/entities/counter/a", Json.object().put("command", "increment")).expect(200);
  }

  /** Runs a main class; if {@code error} is not empty, each flush of the folder fails with it. */
  private Run run(String error, Class<?> main, String arguments) throws Exception {
    Path trace = folder.resolve("trace");
    List<String> command =
        new ArrayList<>(List.of("strace", "-fqqy", "--seccomp-bpf", "-o", trace.toString()));
    command.addAll(List.of("-e", "signal=none", "-e", "trace=fsync,?rename,?renameat,?renameat2"));
    if (!error.isEmpty()) {
      command.addAll(List.of("-P", watched().toString(), "-e", "inject=fsync:error=" + error));
    }
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            main.getName()));
    command.addAll(List.of(arguments.split(" ")));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder
        .environment()
        .put(
            "CLASSPATH",
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Run(process.waitFor(), output, Files.readAllLines(trace));
  }

  private Path watched() throws IOException {
    return Files.createDirectories(folder.resolve("v1")).toRealPath();
  }

  private String writing(String command) throws IOException {
    return command + " --url " + NODE.url() + " --out " + watched().resolve("copy");
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup", "export counter"})
  void aFileIsFlushedBeforeItGetsItsNameAndItsDirectoryAfterwards(String command) throws Exception {
    Run run = run("", Main.class, writing(command));

    assertThat(run.exitCode()).as(run.output()).isZero();
    assertThat(String.join("\n", run.calls()))
        .containsSubsequence("fsync(", "copy.part>", "rename", "fsync(", watched() + ">");
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup", "export counter"})
  void aCommandFailsIfTheDirectoryCannotBeFlushed(String command) throws Exception {
    Run run = run("EIO", Main.class, writing(command));

    assertThat(run.exitCode()).as(run.output()).isNotZero();
    assertThat(run.output()).contains("cannot flush the directory " + watched());
  }

  @Test
  void anAttachmentIsNotStoredIfItsDirectoryFailsToFlushUnlessNoneCanBeFlushed() throws Exception {
    Run failed = run("EIO", Upload.class, folder.toString());
    assertThat(failed.output()).contains("cannot flush the directory " + watched());
    assertThat(new DirectoryStore(folder).size(PHOTO)).as("what a retry would find").isEmpty();

    Run unsupported = run("EINVAL", Upload.class, folder.toString());
    assertThat(unsupported.exitCode()).as(unsupported.output()).isZero();
    assertThat(new DirectoryStore(folder).size(PHOTO)).hasValue(5);
  }

  static final class Upload {
    private Upload() {}

    static void main(String[] arguments) throws IOException {
      Path folder = Path.of(arguments[0]);
      FileKey photo = new FileKey(new EntityKey("job", "1"), "a".repeat(64));
      new DirectoryStore(folder).put(photo, Files.writeString(folder.resolve("upload"), "photo"));
    }
  }
}
