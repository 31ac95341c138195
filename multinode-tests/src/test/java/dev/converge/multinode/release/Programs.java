package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Builds the programs that are kept with releases. */
final class Programs {
  private Programs() {}

  static void compile(Path sources, String classPath, Path classes) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("--release", "17", "-d", classes.toString(), "-cp", classPath));
    try (Stream<Path> files = Files.walk(sources)) {
      files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
    }
    run("javac", arguments.toArray(String[]::new));
  }

  static void pack(Path sources, Path classes, Path jar) {
    run("jar", "-cf", "" + jar, "-C", "" + classes, ".", "-C", "" + sources, "META-INF");
  }

  private static void run(String tool, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    int status = ToolProvider.findFirst(tool).orElseThrow().run(writer, writer, arguments);
    assertThat(status).as("%s", output).isZero();
  }
}
