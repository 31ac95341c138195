package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;

/** The result of a data command that ran in this JVM. */
record DataRun(int code, String out, String err) {
  static DataRun of(List<String> urls, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    // Directly after the command's name, because the other arguments may contain "--".
    all.addAll(1, urls.stream().map(url -> "--url=" + url).toList());
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        Main.dataCommandLine(arguments[0])
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(all.toArray(String[]::new));
    return new DataRun(code, out.toString(), err.toString());
  }

  /** Asserts success, and returns the lines of the output. */
  List<String> lines() {
    assertThat(code).as("the exit code; standard error has: %s", err).isZero();
    return out.lines().toList();
  }

  /** Asserts success, and parses each line of the output. */
  List<JsonNode> json() {
    return lines().stream().map(line -> Json.read(line.getBytes(UTF_8))).toList();
  }

  /** Asserts success, and returns one field of each line of JSON. */
  List<String> values(String pointer) {
    return json().stream().map(entry -> entry.at(pointer).asText()).toList();
  }

  /** Asserts the exit code and the absence of a stack trace, and returns the error. */
  String error(int expected) {
    assertThat(code).as("the exit code; standard error has: %s", err).isEqualTo(expected);
    assertThat(err).doesNotContain("\tat ");
    return err;
  }
}
