package dev.converge.node.rules.internal;

import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.Problem;
import dev.converge.node.config.internal.AccessSettings;
import dev.converge.node.config.internal.RuleSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRulesProvider;
import dev.converge.node.types.GuardedType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Compiles a node's rules and schemas. A node finds it as a service; it is not API. */
public final class CelRulesProvider implements AccessRulesProvider {
  /** Telemetry is read through routes of its own, which know only scopes. */
  private static final String SYSTEM_TYPES = "converge.";

  /** Creates the provider. */
  public CelRulesProvider() {}

  @Override
  public AccessRules compile(
      RuleSettings settings,
      Map<String, DocumentTypeConfig> documents,
      List<HostedType<?, ?, ?>> served,
      BooleanSupplier isLagging,
      LongSupplier wallMillis)
      throws InvalidConfigException {
    Map<String, HostedType<?, ?, ?>> types = new TreeMap<>();
    for (HostedType<?, ?, ?> type : served) {
      if (!type.type().name().startsWith(SYSTEM_TYPES)) {
        types.put(type.type().name(), GuardedType.of(type));
      }
    }
    List<Problem> problems = new ArrayList<>();
    settings
        .access()
        .rules()
        .forEach((type, rules) -> {
          if (!types.containsKey(type)) {
            String what =
                "is a rule for an unknown entity type; the types are "
                    + String.join(", ", types.keySet());
            problems.add(rules.values().iterator().next().problem(what));
          }
        });
    RuleBook book = new RuleBook(settings, documents, wallMillis, problems::add);
    AccessSettings.requireNone(problems);
    return new CelAccessRules(book, new States(book, types), isLagging);
  }
}
