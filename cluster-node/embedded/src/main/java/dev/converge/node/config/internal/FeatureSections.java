package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigResolveOptions;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.Problem;
import dev.converge.replica.partition.PartitionLayout;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The validated sections of a {@link dev.converge.node.config.NodeConfig} that its builder has no
 * methods for. A file and a program's settings pass through the same readers.
 *
 * @param warnings the settings that are valid, but unsafe or probably unintended
 */
public record FeatureSections(
    Optional<RegionSettings> region,
    PartitionLayout layout,
    NetworkConfig network,
    RetirementSettings replicas,
    RuleSettings rules,
    Map<String, Map<String, List<String>>> indexes,
    Map<String, LifetimeSettings> lifetimes,
    TimerSettings timers,
    List<WebhookSettings> webhooks,
    FileSettings files,
    TimeFactor timeFactor,
    List<Problem> warnings) {

  /** The components of a node's configuration that the sections are checked against. */
  public record Basis(
      String name,
      Map<String, DocumentTypeConfig> documents,
      DatabaseConfig database,
      AccessConfig callers) {}

  /**
   * Reads a program's settings, with defaults for the keys that they lack.
   *
   * @throws IllegalArgumentException with all problems, if there are any
   */
  public static FeatureSections of(Config settings, Basis basis) {
    Config all =
        settings
            .withFallback(ReferenceSettings.DEFAULTS)
            .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
    Section converge = new Section(all.getObject("converge"));
    FeatureSections sections = read(converge, all, basis);
    if (!converge.problems().isEmpty()) {
      throw new IllegalArgumentException(
          converge.problems().stream().map(Problem::toString).collect(Collectors.joining("\n  ")));
    }
    return sections;
  }

  /**
   * Reads the sections. The result must not be used if {@code converge} has problems afterwards.
   */
  public static FeatureSections read(Section converge, Config all, Basis basis) {
    Map<String, DocumentTypeConfig> documents = basis.documents();
    ConfigWarnings.find(converge, documents);
    Optional<RegionSettings> region =
        RegionSettings.read(
            converge, RegionSettings.workerName(basis.name(), all), basis.database());
    PartitionLayout layout = PartitionSettings.read(converge.section("partitions"));
    return new FeatureSections(
        region,
        layout,
        NetworkConfig.read(
            converge.section("link"),
            converge.section("actors"),
            basis.database(),
            region.isPresent()),
        RetirementSettings.read(converge.section("replicas")),
        RuleSettings.read(converge, documents, basis.callers(), layout),
        IndexSettings.read(converge.section("indexes"), documents),
        LifetimeSettings.read(converge.section("lifetimes"), documents),
        TimerSettings.read(converge.section("timers")),
        WebhookSettings.read(converge.section("webhooks")),
        FileSettings.read(converge.section("files")),
        TimeFactor.from(all),
        converge.warnings());
  }

  /** See {@link RetirementSettings#withSuspension}. */
  public FeatureSections withSuspension() {
    return new FeatureSections(
        region,
        layout,
        network,
        replicas.withSuspension(region.isPresent()),
        rules,
        indexes,
        lifetimes,
        timers,
        webhooks,
        files,
        timeFactor,
        warnings);
  }
}
