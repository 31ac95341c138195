package dev.converge.examples.workorders;

import dev.converge.node.cli.ExampleMain;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.lifecycle.StartupException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Serves the work-order application until the process is stopped. */
@Command(
    name = "work-orders",
    description = "Serve an offline-first web application for teams, with a demo sign-in.",
    mixinStandardHelpOptions = true)
public final class WorkOrders implements ExampleMain {
  private static final int LAST_PORT = 65_533;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "The application's port. The node uses the next two. Default: ${DEFAULT-VALUE}.")
  private int port = 8600;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The node's data directory. Default: ${DEFAULT-VALUE}.")
  private Path data = Path.of("data", "work-orders");

  @Option(
      names = "--origin",
      paramLabel = "URL",
      description = "A further origin that may use the node, such as a development server's.")
  private List<String> origins = new ArrayList<>();

  @Override
  public Integer call() throws StartupException, InvalidConfigException, InterruptedException {
    if (port < 1 || port > LAST_PORT) {
      throw new ParameterException(
          spec.commandLine(), "--port must be between 1 and " + LAST_PORT + ", but was " + port);
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println("Starting a node with its data in " + data + ".");
    out.flush();
    try (Demo demo = Demo.start(port, data, origins)) {
      Runtime.getRuntime().addShutdownHook(new Thread(demo::close, "stop"));
      demo.directions().forEach(out::println);
      out.println("This is a demo: anyone on this computer can sign in. Press Ctrl-C to stop.");
      out.flush();
      demo.terminated().toCompletableFuture().get();
      return 0;
    } catch (ExecutionException e) {
      throw new StartupException("The node failed: " + e.getCause(), e);
    }
  }
}
