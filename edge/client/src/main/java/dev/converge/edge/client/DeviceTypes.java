package dev.converge.edge.client;

import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.crypto.Sealing;
import dev.converge.edge.client.internal.view.EngineView;
import dev.converge.entity.internal.TypeCodecs.EntityClasses;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.builtin.ListType;
import dev.converge.entity.internal.builtin.TextType;
import dev.converge.entity.internal.builtin.ValueType;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.EntityType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The entity types that a device knows, with their settings. Immutable. */
final class DeviceTypes {
  private final Map<String, EngineView<?, ?, ?>> types = new TreeMap<>();
  private final Map<String, WritePolicy> policies;
  private final Map<String, Sealing> sealed;
  private final String client;

  DeviceTypes(EdgeConfig config, Supplier<String> device) {
    this.client = config.client();
    this.policies = config.writes();
    this.sealed = config.sealed();
    Map<String, HostedType<?, ?, ?>> all = new HashMap<>();
    List.of(new ValueType(), new TextType(), new ListType())
        .forEach(type -> all.put(type.type().name(), type));
    config
        .types()
        .forEach(type ->
            all.put(
                type.type().name(),
                type)); // Configured types override built-in types of the same name.
    all.forEach((name, type) -> types.put(name, new EngineView<>(type, device)));
    for (String name : sealed.keySet()) {
      if (!(all.get(name) instanceof DocumentType)) {
        throw new IllegalArgumentException(
            "sealed fields require a document type; register '"
                + name
                + "' with EdgeConfig.documents");
      }
    }
  }

  /** Returns the schema version of each type. */
  Map<String, Integer> schemas() {
    Map<String, Integer> schemas = new HashMap<>();
    types.forEach((name, view) -> schemas.put(name, view.schema()));
    return schemas;
  }

  /** Returns a string that changes when the same stored state may be shown differently. */
  String viewVersion(String type) {
    EngineView<?, ?, ?> view = get(type);
    return view.schema() + (view.isDocument() ? "" : " " + client);
  }

  @Nullable Sealing sealing(String type) {
    return sealed.get(type);
  }

  @Nullable EngineView<?, ?, ?> find(String name) {
    return types.get(name);
  }

  EngineView<?, ?, ?> get(String name) {
    EngineView<?, ?, ?> view = types.get(name);
    if (view == null) {
      throw new IllegalArgumentException(
          "entity type '"
              + name
              + "' is not registered on this device; registered types: "
              + types.keySet());
    }
    return view;
  }

  /** Returns the JSON forms of a registered type. */
  @SuppressWarnings("unchecked") // its entities are of the same classes
  <C, E, S> HostedType<C, E, S> hosted(EntityType<C, E, S> type) {
    HostedType<?, ?, ?> hosted = get(type.name()).type();
    if (hosted.type() != type && !EntityClasses.of(hosted.type()).equals(EntityClasses.of(type))) {
      throw new IllegalArgumentException(
          "another entity type named '"
              + type.name()
              + "' is registered on this device; pass the one that EdgeConfig.type was given");
    }
    return (HostedType<C, E, S>) hosted;
  }

  WritePolicy policy(String type) {
    return policies.getOrDefault(type, WritePolicy.DEFAULT);
  }

  Handling handling(String type) {
    WritePolicy policy = policy(type);
    return policy.equals(WritePolicy.DEFAULT)
        ? Handling.DEFAULT
        : new Handling(policy.priority(), policy.coalescer() != null, 0);
  }
}
