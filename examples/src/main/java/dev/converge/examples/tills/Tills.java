package dev.converge.examples.tills;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the head office's node, and the shop's hub on Node.js, until the process is stopped. */
@Command(
    name = "tills",
    description = "Serve two tills that keep working together without the shop's uplink.",
    mixinStandardHelpOptions = true)
public final class Tills implements ExampleMain {
  private static final int LAST_PORT = 65_533;
  private static final String LOOPBACK = "127.0.0.1";
  private static final Path HUB = Path.of("examples", "tills", "hub.js");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The hub's port. The node uses the next two. Default: ${DEFAULT-VALUE}.")
  private int port = 8620;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The directory of the node and the hub. Default: ${DEFAULT-VALUE}.")
  private Path data = Path.of("data", "tills");

  @Override
  public Integer call() throws StartupException, InvalidConfigException, InterruptedException {
    if (port < 1 || port > LAST_PORT) {
      throw new ParameterException(
          spec.commandLine(), "--port must be between 1 and " + LAST_PORT + ", but was " + port);
    }
    Path script = repository().resolve(HUB);
    PrintWriter out = spec.commandLine().getOut();
    out.println("Starting a node and a hub with their data in " + data + ".");
    out.flush();
    LoadedConfig config = config();
    ConvergeNode node = ConvergeNode.start(config.node());
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(node::stop, "stop"));
      return runHub(script, out);
    } finally {
      node.stop();
    }
  }

  private static Path repository() throws StartupException {
    return Stream.iterate(Path.of("").toAbsolutePath(), path -> path != null, Path::getParent)
        .filter(path -> Files.exists(path.resolve(HUB)))
        .filter(path -> Files.isDirectory(path.resolve("node_modules/ws")))
        .findFirst()
        .orElseThrow(() ->
            new StartupException(
                "The hub needs Node.js 26 or later and its packages. Run 'npm ci' in the root"
                    + " of the repository, and start the example there."));
  }

  private LoadedConfig config() throws InvalidConfigException {
    Map<String, Object> values =
        Map.of(
            "node.name",
            "node-1",
            "node.data-dir",
            data.resolve("node").toString(),
            "security.without-token",
            "operate",
            "http.host",
            LOOPBACK,
            "http.port",
            port + 1,
            "remote.host",
            LOOPBACK,
            "remote.port",
            port + 2,
            "documents.order.resolver",
            "field-merge");
    return ConfigLoader.load(ConfigFactory.parseMap(values).atKey("converge"));
  }

  /** The hub exits when its standard input closes, so it never outlives this process. */
  private int runHub(Path script, PrintWriter out) throws StartupException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(
            "node",
            script.toString(),
            String.valueOf(port),
            String.valueOf(port + 1),
            data.resolve("hub.db").toString());
    try {
      Process hub = builder.redirectErrorStream(true).start();
      try {
        hub.inputReader().lines().forEach(line -> out.format("%s%n", line).flush());
        return hub.waitFor();
      } finally {
        hub.destroy();
      }
    } catch (IOException e) {
      throw new StartupException(
          "Cannot start the hub: " + e.getMessage() + ". Install Node.js 26 or later.", e);
    }
  }
}
