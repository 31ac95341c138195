package dev.converge.multinode.suite;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Network namespaces of the test's own, one for each node, on a bridge in a further one: no
 * interface of the machine itself takes part. Linux as root, with iproute2 and {@code nft}.
 */
public final class Namespaces implements AutoCloseable {
  private static final long LIMIT_SECONDS = 20;

  private final String prefix = "converge-" + ProcessHandle.current().pid() + "-";
  private final int nodes;

  /** A direction of a node's link. */
  enum Way {
    IN,
    OUT
  }

  private Namespaces(int nodes) {
    this.nodes = nodes;
  }

  /**
   * Makes them, for the nodes from 1 on.
   *
   * @throws IOException if that cannot be done here
   */
  public static Namespaces of(int nodes) throws IOException {
    Namespaces made = new Namespaces(nodes);
    try {
      made.make();
      return made;
    } catch (IOException e) {
      made.close();
      throw e;
    }
  }

  private void make() throws IOException {
    String middle = prefix + 0;
    run("ip", "netns", "add", middle);
    run("ip", "-n", middle, "link", "add", "bridge0", "type", "bridge");
    run("ip", "-n", middle, "link", "set", "bridge0", "up");
    for (int i = 1; i <= nodes; i++) {
      String own = prefix + i;
      String end = "node" + i;
      run("ip", "netns", "add", own);
      run("ip", "-n", own, "link", "set", "lo", "up");
      run("ip", "-n", middle, "link", "add", end, "type", "veth", "peer", "eth0", "netns", own);
      run("ip", "-n", middle, "link", "set", end, "master", "bridge0", "up");
      run("ip", "-n", own, "address", "add", address(i) + "/24", "dev", "eth0");
      run("ip", "-n", own, "link", "set", "eth0", "up");
    }
    run(inside(1, "nft", "list", "tables"));
  }

  /** Returns the address at which the others reach a node. */
  static String address(int node) {
    return "10.231.7." + node;
  }

  /** Wraps a command to run in a node's namespace. */
  public List<String> inside(int node, String... command) {
    List<String> all = new ArrayList<>(List.of("ip", "netns", "exec", prefix + node));
    all.addAll(List.of(command));
    return all;
  }

  /** Drops every packet that the node sends, and with {@code isDeaf} those that it is sent. */
  void cut(int node, boolean isDeaf) throws IOException {
    String rules =
        "table inet cut { chain out { type filter hook output priority 0; oifname eth0 drop; };"
            + (isDeaf ? " chain in { type filter hook input priority 0; iifname eth0 drop; };" : "")
            + " }";
    run(inside(node, "nft", rules));
  }

  /** Drops the TCP traffic of all ports outside a range in a node's namespace, also on loopback. */
  public void openOnly(int node, int firstPort, int lastPort) throws IOException {
    String range = firstPort + "-" + lastPort;
    String rules =
        "table inet firewall { chain incoming { type filter hook input priority 0;"
            + (" tcp dport != " + range + " tcp sport != " + range + " drop; }; }");
    run(inside(node, "nft", rules));
  }

  void heal(int node) throws IOException {
    run(inside(node, "nft", "delete", "table", "inet", "cut"));
  }

  /** Limits the rate of one direction of a node's link, whose queue holds 300 ms. */
  void limit(int node, Way way, long bitsPerSecond) throws IOException {
    // The bucket must hold what the link passes between two ticks of the kernel.
    long burst = Math.max(16 << 10, bitsPerSecond / 1_000);
    tc(
        node,
        way,
        "qdisc replace dev %s root tbf rate "
            + bitsPerSecond
            + " burst "
            + burst
            + " latency 300ms");
  }

  /** Returns the bytes, with all headers, that have passed a direction since its first limit. */
  long bytes(int node, Way way) throws IOException {
    String statistics = tc(node, way, "-statistics -json qdisc show dev %s");
    return new ObjectMapper().readTree(statistics).required(0).required("bytes").asLong();
  }

  private String tc(int node, Way way, String arguments) throws IOException {
    String device = way == Way.IN ? "node" + node : "eth0";
    String command = "tc " + arguments.formatted(device);
    return run(inside(way == Way.IN ? 0 : node, command.split(" ", -1)));
  }

  private static void run(String... command) throws IOException {
    run(List.of(command));
  }

  /** Runs a command and returns its output. */
  static String run(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IOException(String.join(" ", command) + " fails: " + said);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    return said;
  }

  /** Removes those that were made. */
  @Override
  public void close() {
    for (int i = 0; i <= nodes; i++) {
      try {
        run("ip", "netns", "delete", prefix + i);
      } catch (IOException e) {
        if (i == 0) {
          return; // the first was not made, and so none
        }
      }
    }
  }
}
