package dev.converge.node.cli;

import dev.converge.engine.fold.FoldException;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.history.HistoryFile;
import dev.converge.node.history.Replay;
import dev.converge.node.json.BadInputException;
import dev.converge.node.recording.Findings;
import dev.converge.node.recording.TrafficReplay;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.node.types.CrdtTypes;
import dev.converge.node.types.Plugins;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Replays an exported history or recorded sync traffic, without a node. */
@Command(
    name = "replay",
    description = {
      "Replay an entity history or recorded sync traffic offline.",
      "For an exported history, folds all events and prints the resulting state and a"
          + " hash. Equal histories have equal hashes, so you can compare exports from two"
          + " nodes. To export a history, use GET /v1/entities/TYPE/ID/export.",
      "For a recording, processes the device writes again and exits with code 1 if any"
          + " outcome differs. To record, use GET /v1/recording?seconds=60."
    },
    mixinStandardHelpOptions = true)
final class ReplayCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "FILE", description = "Exported history or recording.")
  private Path file = Path.of("");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Node configuration file that defines the entity types. Default: the local"
              + " cluster's types.")
  private @Nullable Path config;

  @Override
  public Integer call() throws CommandFailedException, InvalidConfigException {
    List<HostedType<?, ?, ?>> types = types();
    PrintWriter out = spec.commandLine().getOut();
    try (BufferedReader in = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      if (TrafficReplay.isRecording(in)) {
        Findings findings = TrafficReplay.of(in, types);
        findings.lines().forEach(out::println);
        return findings.isSame() ? 0 : 1;
      }
      Replay replay = fold(HistoryFile.read(in), types);
      out.println(
          "events   " + replay.events() + ", " + replay.decided() + " with a conflict decision");
      out.println("version  " + replay.version());
      out.println("state    " + replay.state());
      out.println("hash     " + replay.hash());
      return 0;
    } catch (BadInputException | FoldException e) {
      throw new CommandFailedException(file + ": " + e.getMessage());
    } catch (IOException e) {
      throw new CommandFailedException("Cannot read " + file + ": " + e);
    } finally {
      out.flush();
    }
  }

  private List<HostedType<?, ?, ?>> types() throws InvalidConfigException {
    NodeConfig node = config == null ? null : ConfigLoader.load(config).node();
    List<HostedType<?, ?, ?>> types =
        new ArrayList<>(
            node == null
                ? ReadyMadeTypes.with(ConfigLoader.localDocuments())
                : ReadyMadeTypes.with(node.documents(), Plugins.in(node.entities().plugins())));
    TelemetryService.addType(types, List.of());
    return CrdtTypes.addedTo(
        types, List.of(), node == null ? EntitiesConfig.DEFAULT : node.entities());
  }

  private Replay fold(HistoryFile history, List<HostedType<?, ?, ?>> types)
      throws CommandFailedException {
    for (HostedType<?, ?, ?> type : types) {
      if (type.type().name().equals(history.type())) {
        return Replay.of(history, type);
      }
    }
    throw new CommandFailedException(
        file
            + " has the unknown entity type '"
            + history.type()
            + "'; use --config FILE with a configuration that defines it");
  }
}
