package dev.converge.node.wiring;

import dev.converge.entity.internal.EntityLifetime;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.OptionalLibrary;
import dev.converge.node.schedule.Schedule;
import dev.converge.pekko.EntityType;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** A node without {@code converge-node-core}. It refuses what it would otherwise have to ignore. */
record NoFeatures(NodeSetup setup) implements NodeFeatures {
  NoFeatures {
    setup = setup.withoutHttp();
  }

  private static String missing(String feature) {
    return OptionalLibrary.message(feature, "dev.converge:converge-node-core");
  }

  private void refuse(boolean isUsed, String feature) throws StartupException {
    if (isUsed) {
      throw new StartupException(setup.name() + " cannot start: " + missing(feature));
    }
  }

  @Override
  public void check() throws StartupException {
    NodeConfig config = setup.config();
    refuse(!setup.servedTypes().isEmpty(), "NodeBuilder.serve");
    refuse(!setup.config().webhooks().isEmpty(), "converge.webhooks");
    refuse(config.edge().enabled() && !config.edge().equals(EdgeConfig.DEFAULT), "converge.edge");
    refuse(
        config.access().tokensFile().isPresent() || config.access().jwt().isPresent(),
        "authentication");
    refuse(setup.config().files().isEnabled(), "converge.files");
    refuse(!config.rules().access().isEmpty(), "an access rule or a schema");
  }

  @Override
  public List<EntityType<?, ?, ?>> internalTypes(List<Schedule> schedules) throws StartupException {
    refuse(!schedules.isEmpty(), "a schedule");
    return List.of();
  }

  @Override
  public List<IndexDefinition> declare(
      List<EntityType<?, ?, ?>> all,
      List<HostedType<?, ?, ?>> hosted,
      Map<String, EntityLifetime<?, ?>> lifetimes)
      throws StartupException {
    for (EntityType<?, ?, ?> type : all) {
      EntityLifetime<?, ?> lifetime = lifetimes.get(type.name());
      refuse(
          lifetime != null && lifetime.removesEntities(),
          "the expiry or purge of entity type '" + type.name() + "'");
      refuse(!type.options().timers().isEmpty(), "a timer of entity type '" + type.name() + "'");
    }
    return List.of();
  }

  @Override
  public CompletionStage<MetricSnapshots> metrics() {
    throw new IllegalStateException(missing("ConvergeNode.metrics"));
  }
}
