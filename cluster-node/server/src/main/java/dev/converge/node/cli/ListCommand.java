package dev.converge.node.cli;

import dev.converge.node.cli.common.CommandFailedException;
import picocli.CommandLine.Command;

/** Prints the entities of a type. */
@Command(
    name = "list",
    description = {
      "List the entities of a type, sorted by id.",
      "Deleted documents are omitted only with --states. An id that could be misread, such as one"
          + " with control characters, is printed as a JSON string. Exits with code 1 if a state"
          + " cannot be read."
    },
    mixinStandardHelpOptions = true)
final class ListCommand extends ListingCommand {
  @Override
  public Integer call() throws CommandFailedException {
    return printPages(selection()).exitCode();
  }
}
