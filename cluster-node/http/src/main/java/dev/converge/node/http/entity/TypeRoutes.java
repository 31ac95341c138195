package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.ExampleEntity;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.server.TypeSchemas;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.store.StoreType;
import dev.converge.node.types.GuardedType;
import dev.converge.pekko.EntityType;
import dev.converge.replica.entity.ChangeReceiver;
import dev.converge.replica.entity.command.Restoration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves {@code /v1/types}: the commands or operations of each type, with their fields. */
public final class TypeRoutes {
  private final HostedTypes types;
  private final AccessRules rules;
  private final List<ChangeReceiver> webhooks;

  public TypeRoutes(HostedTypes types, AccessRules rules, List<? extends ChangeReceiver> webhooks) {
    this.webhooks = List.copyOf(webhooks);
    this.types = types;
    this.rules = rules;
  }

  public void addTo(Router router) {
    router
        .add("GET", "/v1/types", Access.READ, this::names)
        .add("GET", "/v1/types/{type}", Access.READ, this::type);
  }

  private CompletionStage<HttpResponse> names(Call call) {
    call.onlyQuery();
    ObjectNode node = Json.object();
    node.set("entities", Json.tree(types.names()));
    node.set("store", Json.tree(StoreType.names()));
    return CompletableFuture.completedFuture(Responses.json(node));
  }

  /** Describes a type; the name may denote both an entity type and a store type. */
  private CompletionStage<HttpResponse> type(Call call) {
    call.onlyQuery();
    String name = call.path().getOrDefault("type", "");
    ObjectNode node = Json.object().put("type", name);
    types
        .find(name)
        .ifPresent(type -> {
          node.putObject("commands").setAll(TypeSchemas.commands(type));
          node.set("state", type.stateSchema());
          rules.schema(name).ifPresent(schema -> node.set("schema", schema));
          putSideEffects(node, type.type());
          if (type instanceof GuardedType<?, ?, ?> guarded) {
            guarded.omittedFields().forEach(field -> node.withArray("omits").add(field));
          }
          if (Restoration.isSupportedBy(ExampleEntity.of(type.type().factory()))) {
            node.put("restores", true);
          }
        });
    StoreType.find(name)
        .ifPresent(type -> {
          node.putObject("operations").setAll(TypeSchemas.operations(type));
          node.set("value", type.schema());
        });
    if (node.size() == 1) {
      throw Problem.notFound(
          "type '"
              + name
              + "' not found; entity types: "
              + types.names()
              + ", store types: "
              + StoreType.names());
    }
    return CompletableFuture.completedFuture(Responses.json(node));
  }

  /** Lets a bulk writer, such as {@code converge import}, warn about what its events start. */
  private void putSideEffects(ObjectNode node, EntityType<?, ?, ?> type) {
    int configured = (int) webhooks.stream().filter(one -> one.covers(type.name())).count();
    node.put("hooks", configured + type.reactions().size() + (type.finalHook() == null ? 0 : 1));
    node.put("timers", type.options().timers().size());
  }
}
