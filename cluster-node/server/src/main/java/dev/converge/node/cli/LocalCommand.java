package dev.converge.node.cli;

import dev.converge.node.cli.local.ChildCommand;
import dev.converge.node.cli.local.JitCompiler;
import dev.converge.node.cli.local.LocalBroker;
import dev.converge.node.cli.local.LocalCluster;
import dev.converge.node.cli.local.LocalLayout;
import dev.converge.node.cli.local.LocalNodes;
import dev.converge.node.cli.local.LocalRegions;
import dev.converge.node.cli.local.LocalStorage;
import dev.converge.node.cli.local.LocalTopology;
import dev.converge.node.lifecycle.StartupException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs a local cluster and restarts the processes that exit. */
@Command(
    name = "local",
    description = {
      "Run a local cluster for development.",
      "Each node or worker runs in its own process and is restarted if it exits. Press Ctrl-C to"
          + " stop the cluster."
    },
    mixinStandardHelpOptions = true)
final class LocalCommand implements Callable<Integer> {
  private static final int DEFAULT_NODES = 3;
  private static final int DEFAULT_WORKERS = 2;

  private final Class<?> mainClass;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes, 1 to 16. Default: " + DEFAULT_NODES + ".")
  private @Nullable Integer nodes;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description =
          "Run a region with N workers instead of nodes. Without --database, this also starts"
              + " a PostgreSQL server from the installed programs.")
  private @Nullable Integer workers;

  @Option(
      names = "--regions",
      paramLabel = "N",
      description =
          "Run N regions, named eu, us, ap and so on. Each has two workers unless --workers is"
              + " set. The limit is 8 regions and 16 workers in total.")
  private @Nullable Integer regions;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Data directory, with a subdirectory for each node. Default: ${DEFAULT-VALUE}.")
  private Path data = Path.of("data");

  @Option(names = "--fresh", description = "Delete the nodes' existing data before starting.")
  private boolean fresh;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description =
          "HTTP port of the first node. The others use the following ports. Default:"
              + " ${DEFAULT-VALUE}.")
  private int httpPort = 8551;

  @Option(
      names = "--remote-port",
      paramLabel = "PORT",
      description =
          "Replication port of the first node. The others use the following ports, and workers"
              + " need two each. Default: ${DEFAULT-VALUE}.")
  private int remotePort = 25551;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Configuration file applied to all nodes, for example to declare document types.")
  private @Nullable Path config;

  @Option(
      names = "--secure",
      description =
          "Enable TLS and token authentication. Creates certificates and a token in the"
              + " data directory, and prints how to sign in.")
  private boolean secure;

  @Option(
      names = "--dev-users",
      arity = "0..1",
      fallbackValue = "8550",
      paramLabel = "PORT",
      description =
          "Require tokens, and let anyone on this machine sign in as any user, to try access"
              + " rules. The sign-in listens on PORT, or on ${FALLBACK-VALUE} if PORT is omitted.")
  private @Nullable Integer signInPort;

  @Option(
      names = "--mqtt",
      arity = "0..1",
      fallbackValue = "11883",
      paramLabel = "PORT",
      description =
          "Also run a Mosquitto MQTT broker and serve devices through it. The broker"
              + " listens on PORT, or on ${FALLBACK-VALUE} if PORT is omitted.")
  private @Nullable Integer mqttPort;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description =
          "Number of partitions: 1, 2, 4, 8, 16, 32 or 64. It must match the existing data."
              + " Default: 1, or 16 for regions.")
  private @Nullable Integer partitions;

  @Option(
      names = "--database",
      paramLabel = "URL",
      description =
          "Store the data in PostgreSQL, such as jdbc:postgresql://localhost/test?user=ada. Node N"
              + " uses schemas named converge_node_N, and region R converge_region_R; --fresh"
              + " drops them. The password is read from CONVERGE_DATABASE_PASSWORD.")
  private @Nullable String database;

  @Option(
      names = "--compiler",
      paramLabel = "quick|full",
      description =
          "The nodes' JIT compiler. The quick one warms up far sooner; the full one is faster"
              + " after about a minute. Default: full if each node has two cores, otherwise quick.")
  private @Nullable String compiler;

  // On Windows, a program cannot ask another to stop by a signal.
  @Option(
      names = "--supervised",
      hidden = true,
      description = "Stop when standard input closes, for a program that starts the cluster.")
  private boolean supervised;

  LocalCommand(Class<?> mainClass) {
    this.mainClass = mainClass;
  }

  @Override
  public Integer call() throws StartupException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    LocalLayout layout = layout();
    ChildCommand command = command();
    if (mqttPort != null) {
      // The broker ends with this JVM.
      out.println("MQTT broker for devices listening at " + LocalBroker.start(mqttPort).url());
    }
    LocalCluster cluster =
        LocalCluster.start(
            layout,
            command,
            fresh,
            line -> {
              out.println(line);
              out.flush();
            });
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "stop"));
    if (supervised) {
      NodeCommand.exitWithSupervisor();
    }
    if (cluster.awaitFailure()) {
      throw new StartupException(
          ("All " + layout.topology().noun() + "s failed to start;")
              + " see the output above and node.log in their data directories.");
    }
    return 0;
  }

  private ChildCommand command() {
    ChildCommand command = ChildCommand.of(mainClass.getName());
    if (compiler == null) {
      return command;
    }
    return switch (compiler.toLowerCase(Locale.ROOT)) {
      case "quick" -> command.with(JitCompiler.QUICK);
      case "full" -> command.with(JitCompiler.FULL);
      default ->
          throw new ParameterException(
              spec.commandLine(), "--compiler must be quick or full, but was '" + compiler + "'");
    };
  }

  private LocalLayout layout() {
    try {
      LocalTopology topology = topology();
      return new LocalLayout(
          topology instanceof LocalRegions all
              ? all.processes()
              : Objects.requireNonNullElse(nodes, DEFAULT_NODES),
          data,
          httpPort,
          remotePort,
          Optional.ofNullable(config),
          secure,
          mqttPort == null ? OptionalInt.empty() : OptionalInt.of(mqttPort),
          signInPort == null ? OptionalInt.empty() : OptionalInt.of(signInPort),
          topology);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  private LocalTopology topology() {
    LocalStorage storage =
        new LocalStorage(
            partitions == null ? OptionalInt.empty() : OptionalInt.of(partitions),
            Optional.ofNullable(database));
    if (workers == null && regions == null) {
      return new LocalNodes(storage);
    }
    if (nodes != null) {
      throw new IllegalArgumentException(
          "--nodes cannot be combined with --workers or --regions, because a region consists of"
              + " workers. Remove --nodes.");
    }
    return new LocalRegions(
        Objects.requireNonNullElse(regions, 1),
        Objects.requireNonNullElse(workers, DEFAULT_WORKERS),
        storage);
  }
}
