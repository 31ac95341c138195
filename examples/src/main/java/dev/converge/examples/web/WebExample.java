package dev.converge.examples.web;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.client.ConvergeClient;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.lifecycle.StartupException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The command that serves a web application until the process is stopped. The package of a subclass
 * has the application's {@code node.conf} and {@code dist} as resources.
 */
public abstract class WebExample implements ExampleMain {
  private static final int LAST_PORT = 65_533;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "The application's port. The node uses the next two. Default: ${DEFAULT-VALUE}.")
  private int port;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The node's data directory. Default: ${DEFAULT-VALUE}.")
  private Path data;

  @Option(
      names = "--origin",
      paramLabel = "URL",
      description = "A further origin that may use the node, such as a development server's.")
  private List<String> origins = new ArrayList<>();

  /** Sets the defaults of {@code --port} and {@code --data}. */
  protected WebExample(int port, Path data) {
    this.port = port;
    this.data = data;
  }

  /** Returns the users with whom to begin, such as {@code Ann and as Bob}. */
  protected abstract String firstUsers();

  /** Writes the sample data as an operator, unless the node has it from an earlier start. */
  protected abstract void addSampleData(ConvergeClient admin);

  /** Returns the application's document types and access rules. */
  public final Config settings() {
    return ConfigFactory.parseResources(getClass(), "node.conf");
  }

  @Override
  public Integer call() throws StartupException, InvalidConfigException, InterruptedException {
    if (port < 1 || port > LAST_PORT) {
      throw new ParameterException(
          spec.commandLine(), "--port must be between 1 and " + LAST_PORT + ", but was " + port);
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println("Starting a node with its data in " + data + ".");
    out.flush();
    try (Demo demo = Demo.start(this, port, data, origins)) {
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
