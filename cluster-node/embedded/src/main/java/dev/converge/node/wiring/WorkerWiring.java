package dev.converge.node.wiring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.health.Cause;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.RegionMember;
import dev.converge.replica.logging.Loggers;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import org.slf4j.Logger;

/**
 * A worker's member of its region's cluster.
 *
 * @param remoting the network settings of the cluster's actor system
 * @param actorJournal the settings of its persistence plugins
 */
public record WorkerWiring(
    NodeSetup setup,
    RegionMember member,
    Config remoting,
    Config actorJournal,
    boolean runsPlugins) {
  private static final Logger LOG = Loggers.of(ConvergeNode.class);

  /** Joins the cluster, once all services are registered. Applications' plugins run in it. */
  void join(ConvergeNode node, ClassLoader loader, StartedParts parts) throws StartupException {
    ActorPlugins plugins = runsPlugins ? loadPlugins(loader) : ActorPlugins.NONE;
    Config config = remoting.withFallback(plugins.settings()).withFallback(actorJournal);
    if (plugins.all().isEmpty()) {
      config = config.withValue(RegionMember.DEDICATED, ConfigValueFactory.fromAnyRef(true));
    }
    parts.add("handover", member::handOver);
    try {
      member.join(config, loader, system -> plugins.start(system, node));
    } catch (ServiceConfigurationError | LinkageError e) {
      // Unlike a node, a worker cannot do without this actor system.
      throw new StartupException(
          setup.name() + " cannot start: " + ActorPlugins.brokenJar(e, setup.config()), e);
    }
    LOG.info("{} is joining the region {}", setup.name(), setup.config().name());
  }

  private ActorPlugins loadPlugins(ClassLoader loader) {
    try {
      return ActorPlugins.load(loader);
    } catch (Exception | ServiceConfigurationError | LinkageError e) {
      LOG.warn(
          "{} runs without its actor plugins; its partitions are not affected: {}",
          setup.name(),
          ActorPlugins.brokenJar(e, setup.config()));
      return ActorPlugins.NONE;
    }
  }

  /** Returns why the worker serves nothing; empty if it is a working member. */
  Optional<Cause> absence() {
    return member
        .absence()
        .map(
            it -> it == RegionMember.Absence.DATABASE ? Cause.DATABASE_UNAVAILABLE : Cause.JOINING);
  }
}
