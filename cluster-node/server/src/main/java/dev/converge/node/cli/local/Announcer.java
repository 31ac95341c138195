package dev.converge.node.cli.local;

import dev.converge.node.cli.local.Effect.Say;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Puts what a supervisor has to say into words. Stateless. */
final class Announcer {
  private static final Map<Integer, String> SIGNALS =
      Map.of(
          129, "SIGHUP", 130, "SIGINT", 131, "SIGQUIT", 134, "SIGABRT", 135, "SIGBUS", 136,
          "SIGFPE", 137, "SIGKILL", 139, "SIGSEGV", 143, "SIGTERM");

  /** The exit code of a JVM with {@code -XX:+ExitOnOutOfMemoryError}. */
  private static final int OUT_OF_MEMORY = 3;

  private static final int TAIL = 8;

  private final LocalLayout layout;
  private final Optional<LocalSecurity> security;
  private final Optional<DevUsers> users;

  Announcer(LocalLayout layout, Optional<LocalSecurity> security, Optional<DevUsers> users) {
    this.layout = layout;
    this.security = security;
    this.users = users;
  }

  String starting() {
    return String.format(
        "Starting %s %s%s with data in %s; each %s logs to node.log in its subdirectory.",
        layout.nodes(), noun(), layout.nodes() == 1 ? "" : "s", layout.data(), noun());
  }

  String started(LocalPostgres server) {
    return String.format(
        "PostgreSQL started at %s; its data, log and password are in %s.",
        server.address(), layout.data().resolve(LocalPostgres.FOLDER));
  }

  String started(int node, long pid) {
    return layout.name(node) + " started, process " + pid;
  }

  /**
   * Returns the lines for {@code said}.
   *
   * @param tail the last lines that the node concerned has left
   * @param millis since the beginning
   */
  List<String> lines(Say said, List<String> tail, long millis) {
    return switch (said) {
      case Effect.SayReady r ->
          List.of(
              String.format(
                  "%s ready%s at %s", layout.name(r.node()), again(r.again()), url(r.node())));
      case Effect.SayUp u ->
          u.again() ? List.of("All " + noun() + "s are ready again.") : up(millis);
      case Effect.SayDied d -> {
        String line =
            String.format(
                "%s %s%s; restarting in %s",
                layout.name(d.node()),
                ended(d.exit()),
                d.wasReady() ? "" : " before it was ready",
                seconds(d.delayMillis()));
        yield d.wasReady() ? List.of(line) : withTail(line, d.node(), tail);
      }
      case Effect.SayGaveUp g -> {
        String line =
            String.format(
                "%s %s before it was ready, %s times in a row; giving up",
                layout.name(g.node()), ended(g.exit()), g.attempts());
        yield withTail(line, g.node(), tail);
      }
      case Effect.SayKilled k ->
          List.of(
              String.format(
                  "%s did not stop within %s; killing it",
                  layout.name(k.node()), seconds(k.limitMillis())));
      case Effect.SayStopping _ -> List.of("Stopping.");
      case Effect.SayStopped _ -> List.of("All " + noun() + "s have stopped.");
    };
  }

  private List<String> up(long millis) {
    String urls = layout.urls().stream().map(URI::toString).collect(Collectors.joining("  "));
    List<String> lines = new ArrayList<>();
    lines.add("The cluster is up after " + seconds(millis) + ": " + urls);
    if (layout.topology() instanceof LocalRegions regions) {
      regions.names().forEach(name -> lines.add(region(regions, name)));
    }
    users.ifPresent(it -> lines.add(it.usage()));
    String console = users.map(it -> it.consoleLink(url(1))).orElse(url(1) + "/");
    lines.addAll(
        security
            .map(it -> it.lines(layout))
            .orElse(List.of("Console: " + console + "   Stop: Ctrl-C")));
    return lines;
  }

  private String region(LocalRegions regions, String name) {
    return regions
        .workersOf(name)
        .mapToObj(n -> url(n).toString())
        .collect(Collectors.joining("  ", "Region " + name + ": ", ""));
  }

  private String noun() {
    return layout.topology().noun();
  }

  private List<String> withTail(String line, int node, List<String> tail) {
    List<String> last = tail.subList(Math.max(0, tail.size() - TAIL), tail.size());
    if (last.isEmpty()) {
      return List.of(line + " (no output; see " + layout.logFile(node) + ")");
    }
    List<String> lines = new ArrayList<>(List.of(line + ". Last output:"));
    last.forEach(l -> lines.add("    " + l));
    return lines;
  }

  /** Describes how a process ended, from its exit code. */
  static String ended(int exit) {
    if (exit == OUT_OF_MEMORY) {
      return "ran out of memory (raise the heap with CONVERGE_JAVA_OPTS=-Xmx1g)";
    }
    String signal = SIGNALS.get(exit);
    return signal != null ? "was terminated by " + signal : "exited with code " + exit;
  }

  private URI url(int node) {
    return layout.url(node);
  }

  private static String again(boolean again) {
    return again ? " again" : "";
  }

  private static String seconds(long millis) {
    return millis % 1000 == 0
        ? millis / 1000 + " s"
        : String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
  }
}
