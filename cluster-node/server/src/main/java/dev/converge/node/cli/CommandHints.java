package dev.converge.node.cli;

import java.util.Optional;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggestions by meaning, for guesses where a similar spelling leads to the wrong command. */
final class CommandHints {
  private static final String FAULT =
      "To simulate a network partition, use converge fault isolate NODE and converge fault heal.";

  private CommandHints() {}

  static Optional<String> of(ParameterException error) {
    if (!(error instanceof UnmatchedArgumentException unmatched)
        || unmatched.isUnknownOption()
        || unmatched.getUnmatched().isEmpty()) {
      return Optional.empty();
    }
    return switch (error.getCommandLine().getCommandSpec().qualifiedName()) {
      case "converge" -> ofUnknownCommand(unmatched.getUnmatched().get(0));
      case "converge partition" ->
          Optional.of("This command can list, move or readdress a region's shards. " + FAULT);
      case "converge rejoin" -> Optional.of("To restore a backup file, use converge restore-from.");
      default -> Optional.empty();
    };
  }

  private static Optional<String> ofUnknownCommand(String name) {
    return switch (name) {
      case "start", "up", "serve", "server" ->
          Optional.of("To start a cluster, use converge local; for one node, converge node.");
      case "stop", "down" ->
          Optional.of("Stop converge local with Ctrl-C, and one node with converge drain.");
      case "store", "put", "set", "update" ->
          Optional.of("For the key-value store, use converge data; for entities, converge run.");
      case "isolate", "heal" -> Optional.of(FAULT);
      default -> Optional.empty();
    };
  }
}
