package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.lifecycle.StartupException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import picocli.CommandLine;

/** Runs commands in this JVM. */
final class TestCli {
  private TestCli() {}

  /** Runs a command, checks its exit code, and returns its output and errors. */
  static String run(int exitCode, Object... args) {
    StringWriter output = new StringWriter();
    CommandLine line =
        Main.commandLine(
            TestCli.class,
            _ -> {
              throw new StartupException("this test starts its nodes itself");
            });
    line.setOut(new PrintWriter(output, true));
    line.setErr(new PrintWriter(output, true));
    int found = line.execute(Arrays.stream(args).map(Object::toString).toArray(String[]::new));
    assertThat(found).as("%s", output).isEqualTo(exitCode);
    return output.toString();
  }
}
