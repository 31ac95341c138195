package dev.converge.node.cli;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.store.StoreException;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a device client with its own data directory in an interactive shell. */
@Command(
    name = "device",
    description = {
      "Run an offline-capable device in an interactive shell.",
      "Write entities offline, then reconnect and sync. Each data directory is a separate"
          + " device. Commands are read from standard input; 'help' lists them. --url also"
          + " accepts an MQTT broker.",
      "At the end of piped input the device syncs, unless it is unplugged. The exit code"
          + " is 1 if a write was rejected or that sync did not deliver it."
    },
    mixinStandardHelpOptions = true)
final class DeviceCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The device's data directory.")
  private Path data = Path.of("device");

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Device name, used on the first start. Default: a random name.")
  private @Nullable String name;

  @Option(
      names = "--documents",
      paramLabel = "TYPE",
      split = ",",
      description = "Comma-separated names of the cluster's document types. Default: note.")
  private List<String> documents = List.of("note");

  @Option(names = "--unplugged", description = "Start offline.")
  private boolean isUnplugged;

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    EdgeConfig config =
        EdgeConfig.in(data.toFile())
            .gateway(addresses.gateways().stream().map(URI::toString).toArray(String[]::new));
    Optional<String> token = addresses.token();
    if (token.isPresent()) {
      config = config.credential(token.get());
    }
    Optional<Path> authorities = addresses.authorities();
    if (authorities.isPresent()) {
      config = config.trust(authorities.get().toFile());
    }
    for (String type : documents) {
      config = config.documents(type);
    }
    try (EdgeClient device = open(config)) {
      print(out, device.damage().map(damage -> List.of(damage.toString())).orElse(List.of()));
      device.listen(news -> tell(out, news));
      DeviceShell shell = new DeviceShell(device);
      if (isUnplugged) {
        shell.answer("unplug");
      }
      print(
          out,
          List.of("Device " + device.device() + " started. Type 'help' to list the commands."));
      talk(shell, out);
    }
    return 0;
  }

  private EdgeClient open(EdgeConfig config) throws CommandFailedException {
    try {
      return EdgeClient.open(name == null ? config : config.device(name));
    } catch (StoreException | IllegalArgumentException e) {
      throw new CommandFailedException(String.valueOf(e.getMessage()));
    }
  }

  private static void talk(DeviceShell shell, PrintWriter out)
      throws CommandFailedException, InterruptedException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.trim().equals("quit")) {
          return;
        }
        print(out, shell.answer(line));
      }
    } catch (IOException e) {
      throw new CommandFailedException("Cannot read standard input: " + e.getMessage());
    }
    print(out, shell.finish());
  }

  private static void print(PrintWriter out, List<String> lines) {
    lines.forEach(out::println);
    out.flush();
  }

  /** Prints unsolicited notifications, such as refused writes. */
  private static void tell(PrintWriter out, News news) {
    if (news instanceof News.Moved moved && moved.write().status() == Status.REFUSED) {
      Queued write = moved.write();
      print(
          out,
          List.of(
              "write " + write.seq() + " to " + write.entity() + " was rejected: " + write.why()));
    } else if (news instanceof News.Stopped stopped) {
      print(out, List.of("the cluster rejected this device: " + stopped.problem().detail()));
    }
  }
}
