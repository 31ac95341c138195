package dev.converge.node.security.access;

import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.internal.RuleSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.OptionalLibrary;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The service that compiles rules and schemas. It is loaded at run time, so that a node without
 * them needs neither CEL nor a schema validator.
 */
public interface AccessRulesProvider {
  /**
   * Finds the provider on the class path.
   *
   * @throws StartupException if there is none
   */
  static AccessRulesProvider load(RuleSettings settings) throws StartupException {
    String feature = settings.access().rules().isEmpty() ? "a document schema" : "converge.access";
    return ServiceLoader.load(AccessRulesProvider.class, AccessRulesProvider.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
            new StartupException(
                OptionalLibrary.message(feature, "dev.converge:converge-node-access")));
  }

  /**
   * Compiles the settings.
   *
   * @param served the types that the node serves
   * @param isLagging answers {@link AccessRules#isLagging}
   * @param wallMillis gives the variable {@code now}
   * @throws InvalidConfigException with every invalid rule and schema
   */
  AccessRules compile(
      RuleSettings settings,
      Map<String, DocumentTypeConfig> documents,
      List<HostedType<?, ?, ?>> served,
      BooleanSupplier isLagging,
      LongSupplier wallMillis)
      throws InvalidConfigException;

  /** Compiles the settings for the system's clock. */
  default AccessRules compile(
      RuleSettings settings,
      Map<String, DocumentTypeConfig> documents,
      List<HostedType<?, ?, ?>> served,
      BooleanSupplier isLagging)
      throws InvalidConfigException {
    return compile(settings, documents, served, isLagging, System::currentTimeMillis);
  }
}
