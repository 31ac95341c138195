package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.SealedFields;
import dev.converge.node.http.server.TypeSchemas;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import picocli.CommandLine;

/** The parts of an import that need no node. */
final class Fixtures {
  static final DocumentType NOTE =
      new DocumentType(
          "note",
          new DocumentPolicy(
              DocumentPolicy.Resolver.FIELD_MERGE,
              DocumentPolicy.OnDeleteUpdate.DELETE_WINS,
              DocumentPolicy.OnCreateCreate.MERGE,
              SealedFields.NONE));

  private Fixtures() {}

  /**
   * What an import would send.
   *
   * @param steps each as its id and command, or as its line and problem
   */
  record Reading(List<String> steps, Survey survey, List<String> notices) {}

  static JsonNode description(HostedType<?, ?, ?> type) {
    ObjectNode description = Json.object();
    description.putObject("commands").setAll(TypeSchemas.commands(type));
    description.set("state", type.stateSchema());
    return description;
  }

  static ImportOptions options(String... arguments) {
    ImportOptions options = new ImportOptions();
    new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
    return options;
  }

  static Terminal terminal(StringWriter output, boolean isInteractive) {
    PrintWriter writer = new PrintWriter(output);
    return new Terminal(writer, writer, UnaryOperator.identity(), isInteractive);
  }

  static Reading read(HostedType<?, ?, ?> hosted, Path file, String... arguments)
      throws IOException {
    ImportOptions options = options(arguments);
    TargetType type = new TargetType(hosted.type().name(), description(hosted), options.command);
    List<String> notices = new ArrayList<>();
    InputFile input = InputFile.of(file, options.encoding);
    try (RowSource source = RowSource.of(input, options, type, notices::add)) {
      List<String> steps = new ArrayList<>();
      Step.readAll(
          source,
          type,
          step ->
              steps.add(
                  step.problem() == null
                      ? step.id() + " " + step.body()
                      : "line " + step.origin().line() + ": " + step.problem()));
      Survey survey = Survey.of(source, type, options, terminal(new StringWriter(), false));
      return new Reading(steps, survey, notices);
    }
  }

  /** Returns JSON that is written with apostrophes in place of quotes. */
  static String json(String text) {
    return text.replace('\'', '"');
  }
}
