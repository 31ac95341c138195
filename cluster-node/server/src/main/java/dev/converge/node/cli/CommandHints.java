package dev.converge.node.cli;

import java.util.Optional;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggestions by meaning, for removed options and for guesses that a similar spelling misleads. */
final class CommandHints {
  private static final String FAULT =
      "To simulate a network partition, use converge fault isolate NODE and converge fault heal.";

  private static final String READ_AS =
      "--read-as was removed in 0.8.0. If it was 0.5.0, delete the option. If it was 0.4.0, a"
          + " recurring import can create its entities again under other ids: change the file so"
          + " that --dry-run shows the existing ids and values, or keep using converge import of"
          + " 0.7.0.";

  private CommandHints() {}

  static Optional<String> of(ParameterException error) {
    if (!(error instanceof UnmatchedArgumentException unmatched)
        || unmatched.getUnmatched().isEmpty()) {
      return Optional.empty();
    }
    String command = error.getCommandLine().getCommandSpec().qualifiedName();
    if (command.equals("converge import")
        && unmatched.getUnmatched().stream().anyMatch(it -> it.matches("--read-as(=.*)?"))) {
      return Optional.of(READ_AS);
    }
    if (unmatched.isUnknownOption()) {
      return Optional.empty();
    }
    return switch (command) {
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
      case "restore" ->
          Optional.of(
              "To restore a backup file, use converge restore-from; to rejoin a node whose data"
                  + " was rolled back, converge rejoin.");
      case "isolate", "heal" -> Optional.of(FAULT);
      default -> Optional.empty();
    };
  }
}
