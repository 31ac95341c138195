package dev.converge.node.entity;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.types.Plugins;
import dev.converge.replica.logging.Loggers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The entity types that a node serves: the built-in types, the document types declared in its
 * configuration, and custom types, which {@link ServiceLoader} discovers as {@link HostedType}
 * providers on the class path or in plugins. A document type replaces the built-in type of its
 * name.
 */
public final class ReadyMadeTypes {
  private static final Logger LOG = Loggers.of(ReadyMadeTypes.class);
  private static final int MAX_FAILURES = 1_000;

  @InternalApi
  public static final List<HostedType<?, ?, ?>> BUILT_IN =
      List.of(new CounterType(), new CartType());

  private ReadyMadeTypes() {}

  /** Returns {@code types} without the built-in ones whose names are among {@code taken}. */
  public static List<HostedType<?, ?, ?>> yielding(
      List<HostedType<?, ?, ?>> types, Set<String> taken) {
    return types.stream()
        .filter(type -> !BUILT_IN.contains(type) || !taken.contains(type.type().name()))
        .toList();
  }

  /**
   * Returns the built-in types, the given document types, and the custom types on the class path. A
   * custom type that fails to load is skipped and logged.
   */
  public static List<HostedType<?, ?, ?>> with(Map<String, DocumentTypeConfig> documents) {
    return with(documents, ReadyMadeTypes.class.getClassLoader());
  }

  /**
   * Returns the built-in types and the custom types from {@code plugins}; see {@link Plugins}. A
   * type that fails to load or has a duplicate name is skipped and logged, so that a broken JAR
   * file does not prevent the node from serving the other types.
   */
  public static List<HostedType<?, ?, ?>> with(
      Map<String, DocumentTypeConfig> documents, ClassLoader plugins) {
    return with(
        documents, plugins, problem -> LOG.error("skipping a custom entity type: {}", problem));
  }

  static List<HostedType<?, ?, ?>> with(
      Map<String, DocumentTypeConfig> documents, ClassLoader plugins, Consumer<String> problems) {
    Map<String, HostedType<?, ?, ?>> types = new LinkedHashMap<>();
    BUILT_IN.forEach(type -> types.put(type.type().name(), type));
    documents.forEach((name, rules) -> types.put(name, new DocumentType(name, policy(rules))));
    var own = ServiceLoader.load(HostedType.class, plugins).iterator();
    // Each failure goes past what failed, by the iterator's contract; bounded if one did not.
    for (int failures = 0; failures < MAX_FAILURES; ) {
      try {
        if (!own.hasNext()) {
          break;
        }
        add(own.next(), types, problems);
      } catch (ServiceConfigurationError | LinkageError | RuntimeException e) {
        failures++;
        problems.accept(described(e));
      }
    }
    return List.copyOf(types.values());
  }

  @InternalApi
  public static DocumentPolicy policy(DocumentTypeConfig rules) {
    boolean isLinearizable = rules.resolver() == NodeConfig.Resolver.LINEARIZABLE;
    return new DocumentPolicy(
        isLinearizable
            ? DocumentPolicy.Resolver.FIELD_MERGE
            : DocumentPolicy.Resolver.valueOf(rules.resolver().name()),
        DocumentPolicy.OnDeleteUpdate.valueOf(rules.onDeleteUpdate().name()),
        DocumentPolicy.OnCreateCreate.valueOf(rules.onCreateCreate().name()),
        new SealedFields(rules.sealed()),
        isLinearizable);
  }

  private static void add(
      HostedType<?, ?, ?> own, Map<String, HostedType<?, ?, ?>> types, Consumer<String> problems) {
    HostedType<?, ?, ?> other = types.putIfAbsent(own.type().name(), own);
    if (other != null && BUILT_IN.contains(other)) {
      // Released nodes serve the built-in type beside such a plugin, and may have its events.
      problems.accept(
          ("duplicate entity type name '"
                  + own.type().name()
                  + "': a plugin cannot replace this built-in type; rename ")
              + (own.getClass().getName() + "'s type, or pass it to NodeBuilder.serve"));
    } else if (other != null) {
      problems.accept(
          ("duplicate entity type name '" + own.type().name() + "': ")
              + (other.getClass().getName() + " is served and " + own.getClass().getName())
              + " is not; rename one of them, or remove its JAR file");
    }
  }

  /** Returns the message with the causes behind it: what is missing stands in the last of them. */
  private static String described(Throwable error) {
    StringBuilder text = new StringBuilder(error.toString());
    for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
      text.append("; ").append(cause);
    }
    return text.toString();
  }
}
