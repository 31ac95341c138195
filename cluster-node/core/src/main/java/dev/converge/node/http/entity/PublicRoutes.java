package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Responses;
import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.Router;
import dev.converge.node.http.rules.Readers;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Json;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * {@code /v1/public}: the entities whose readers include {@code public}, by id. Reads are local,
 * and show neither versions nor session tokens, which name the cluster's nodes.
 */
final class PublicRoutes {
  private final EntityHost entities;
  private final HostedTypes types;
  private final RuleCheck rules;

  PublicRoutes(EntityHost entities, HostedTypes types, RuleCheck rules) {
    this.entities = entities;
    this.types = types;
    this.rules = rules;
  }

  void addTo(Router router, HostedAt host) {
    router.add(
        "GET",
        RoutePaths.PUBLIC + "{type}/{id}",
        Access.OPEN,
        host,
        call -> get(call, types.of(call)));
  }

  private <S> CompletionStage<HttpResponse> get(Call call, HostedType<?, ?, S> type) {
    call.onlyQuery();
    String id = call.key("id");
    return rules
        .state(call, type.type(), id, entities.get(type.type(), id).get())
        .thenApply(
            answer -> {
              // A deleted document keeps its readers only so that their devices drop it.
              if (StatePage.isDeleted(answer.state())) {
                throw Readers.notFound(type.type(), id);
              }
              ObjectNode body = Json.object().put("id", id).put("type", type.type().name());
              return Responses.json(body.set("state", type.state(answer.state())));
            });
  }
}
