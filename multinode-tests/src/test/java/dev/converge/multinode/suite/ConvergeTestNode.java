package dev.converge.multinode.suite;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import dev.converge.multinode.NodeContext;
import dev.converge.multinode.TestNode;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.replica.clock.MachineClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Converge's own node, as {@code ./converge node} runs it, on the clock that the test sets. What
 * the test says of its settings stands in the node's configuration file, but for three keys: {@code
 * test.machine-clock}, which has peers confirm its jumps, {@code test.joiners}, nodes that know the
 * others and are not known to them, and {@code test.only}, whose settings for a node of some name
 * are that node's alone.
 */
public final class ConvergeTestNode implements TestNode {
  /** The document types that the scenarios use, as HOCON. */
  static final String DOCUMENT_TYPES =
      """
      converge.documents {
        note { resolver = last-writer-wins }
        profile { resolver = field-merge, on-delete-update = update-wins }
        contract { resolver = manual }
        pledge { resolver = field-merge, on-create-create = first-wins }
        leveled {}
      }
      """;

  private @Nullable RestartingNode node;

  /** Made by the harness. */
  public ConvergeTestNode() {}

  @Override
  public void start(NodeContext context) throws Exception {
    Config said = ConfigFactory.parseString(context.config());
    Path file = context.dataFolder().resolveSibling(context.name() + ".conf");
    Files.writeString(file, hocon(context, said));
    LoadedConfig loaded = ConfigLoader.load(file);
    LongSupplier clock = context.clock();
    RestartingNode started =
        Accounts.servedIfSet(ConvergeNode.builder(loaded), context, said)
            .clock(said.hasPath("test.machine-clock") ? (MachineClock) clock::getAsLong : clock)
            .host(ActorLoad.NOTES)
            .host(ActorLoad.ACTOR_NOTES)
            .startRestarting();
    node = started;
    supervise(started);
  }

  /** Ends the process when the node fails, and stops the node when the process is told to end. */
  static void supervise(RestartingNode started) {
    started
        .terminated()
        .whenComplete((ended, error) -> {
          if (error != null) {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
          }
        });
    Runtime.getRuntime().addShutdownHook(new Thread(started::stop, "graceful stop"));
  }

  private static String hocon(NodeContext context, Config said) {
    String name = context.name();
    List<String> joiners =
        said.hasPath("test.joiners") ? said.getStringList("test.joiners") : List.of();
    StringBuilder text = new StringBuilder("converge {\n");
    text.append("  node { name = ").append(name);
    text.append(", data-dir = \"").append(context.dataFolder()).append("\" }\n");
    text.append("  http ").append(endpoint(context.servicePort(name))).append('\n');
    text.append("  remote ").append(endpoint(context.remotePort(name))).append('\n');
    text.append("  security.without-token = operate, link.secret = the-test-cluster\n");
    text.append("  faults.enabled = on\n  peers = [\n");
    boolean isAlone = Files.exists(withoutPeers(context.dataFolder()));
    for (String peer : isAlone ? List.<String>of() : context.names()) {
      if (!peer.equals(name) && !joiners.contains(peer)) {
        text.append("    { name = ").append(peer);
        text.append(", remote ").append(endpoint(context.remotePort(peer)));
        text.append(", http ").append(endpoint(context.servicePort(peer))).append(" }\n");
      }
    }
    text.append("  ]\n");
    text.append("  entities.levels.leveled.write = 9\n");
    text.append("  store.expiry = [ { prefix = \"expires/\", after = 3s } ]\n}\n");
    text.append(DOCUMENT_TYPES);
    text.append("pekko.fail-mixed-versions = off\n");
    text.append("pekko.remote.artery.bind ");
    text.append("{ hostname = \"127.0.0.1\", port = ").append(context.bindPort()).append(" }\n");
    text.append("pekko.remote.artery.advanced.tcp.outbound-client-hostname = \"");
    text.append(context.clientHost()).append("\"\n");
    text.append(lines(said.withoutPath("test"))).append('\n');
    if (said.hasPath("test.only." + name)) {
      text.append(lines(said.getConfig("test.only." + name))).append('\n');
    }
    text.append("include file(\"").append(ownSettings(context.dataFolder())).append("\")\n");
    return text.toString();
  }

  /** Returns the file whose presence makes a node start without peers. */
  public static Path withoutPeers(Path dataFolder) {
    return dataFolder.resolveSibling(dataFolder.getFileName() + ".alone");
  }

  /** Returns the file with further settings for a node's next start; it need not exist. */
  public static Path ownSettings(Path dataFolder) {
    return dataFolder.resolveSibling(dataFolder.getFileName() + ".own.conf");
  }

  /** Renders a configuration without the outer braces. */
  private static String lines(Config config) {
    return config.isEmpty()
        ? ""
        : config
            .root()
            .render(
                ConfigRenderOptions.defaults()
                    .setJson(false)
                    .setComments(false)
                    .setOriginComments(false));
  }

  private static String endpoint(int port) {
    return "{ host = \"127.0.0.1\", port = " + port + " }";
  }

  @Override
  public Optional<ActorSystem> system() {
    // Its actor system has no remoting.
    return Optional.empty();
  }

  @Override
  public boolean isWithoutSystem() {
    return true;
  }

  /** Returns the running node. */
  ConvergeNode running() {
    return restarting().node();
  }

  RestartingNode restarting() {
    RestartingNode running = node;
    if (running == null) {
      throw new IllegalStateException("not started");
    }
    return running;
  }

  @Override
  public void cut(String peer, boolean cut) {
    if (cut) {
      running().faults().cut(Set.of(peer));
    } else {
      running().faults().heal(peer);
    }
  }

  @Override
  public void stop() {
    if (node != null) {
      node.stop();
    }
  }
}
