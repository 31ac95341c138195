package dev.converge.examples;

import dev.converge.node.lifecycle.StartupException;
import java.io.PrintWriter;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/**
 * The {@code --url} option shared by the examples. Without it, an example uses the local cluster if
 * one is running, and otherwise starts a temporary cluster and stops it at the end.
 */
public final class ClusterOption {
  @Option(
      names = "--url",
      paramLabel = "URL",
      showDefaultValue = Visibility.NEVER,
      description =
          "URL of a node's HTTP API, such as http://127.0.0.1:8551. Repeat for each node. "
              + "Default: the local cluster if it is running, otherwise a temporary cluster.")
  private List<URI> urls = new ArrayList<>();

  /**
   * Returns the cluster to use. The caller must close it.
   *
   * @param out where to report which cluster was selected
   * @throws StartupException if no cluster is ready and none can be started
   */
  public ExampleCluster open(PrintWriter out) throws StartupException, InterruptedException {
    return ExampleCluster.open(urls, out);
  }

  /** Works like {@link #open}, but returns empty if the caller must start a temporary cluster. */
  public Optional<ExampleCluster> findRunning(PrintWriter out) throws StartupException {
    return ExampleCluster.findRunning(urls, out);
  }
}
