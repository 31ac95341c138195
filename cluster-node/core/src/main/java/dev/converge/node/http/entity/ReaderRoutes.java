package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.access.GroupQuery.Grant;
import dev.converge.node.access.UserGroups;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.ReservedGroups;
import dev.converge.node.security.access.User;
import dev.converge.pekko.wire.Keys;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Tells an operator who can read an entity, and why. */
final class ReaderRoutes {
  private static final int MAX_GRANTS = 1_000;

  private final EntityHost entities;
  private final HostedTypes types;
  private final RuleCheck check;

  ReaderRoutes(EntityHost entities, HostedTypes types, RuleCheck check) {
    this.entities = entities;
    this.types = types;
    this.check = check;
  }

  void addTo(Router router) {
    router.add("GET", "/v1/entities/{type}/{id}/readers", Access.OPERATE, this::get);
  }

  private CompletionStage<HttpResponse> get(Call call) {
    call.onlyQuery();
    // The granting documents may have any type and id.
    ScopeCheck.all(call.who(), "reading the readers of an entity");
    String type = types.of(call).type().name();
    String id = call.key("id");
    AccessRules rules = check.rules();
    ObjectNode body = Json.object().put("hasRules", rules.types().contains(type));
    ArrayNode chain = body.putArray("from");
    ArrayNode shown = body.putArray("readers");
    if (!rules.types().contains(type)) {
      return CompletableFuture.completedFuture(Responses.json(body.put("complete", true)));
    }
    UserGroups groups = check.readers().groups();
    return rules
        .chain(type, id, entities)
        .thenApply(
            found -> {
              // All of a broken chain is shown, since its end is why there are no readers.
              List<Chain.Link> links = found.links();
              for (int i = 1;
                  i < links.size() && (links.get(i - 1).readers() == null || !found.isWhole());
                  i++) {
                String key = links.get(i).key();
                chain.addObject().put("type", Keys.typeOf(key)).put("id", Keys.idOf(key));
              }
              return found.readers();
            })
        .thenCompose(
            readers ->
                groups
                    .grantsOf(readers, MAX_GRANTS + 1)
                    .thenApply(
                        grants -> {
                          List<Grant> first = grants.stream().limit(MAX_GRANTS).toList();
                          render(shown, readers, first, groups.reserved());
                          return Responses.json(body.put("complete", grants.size() <= MAX_GRANTS));
                        }));
  }

  private static void render(
      ArrayNode shown, Set<String> readers, List<Grant> grants, ReservedGroups reserved) {
    for (String group : new TreeSet<>(readers)) {
      ArrayNode users =
          shown
              .addObject()
              .put("group", group)
              .put("kind", kind(group, reserved))
              .putArray("grants");
      for (Grant grant : grants) {
        if (grant.group().equals(group)) {
          users
              .addObject()
              .put("user", grant.user())
              .put("type", Keys.typeOf(grant.source()))
              .put("id", Keys.idOf(grant.source()));
        }
      }
    }
  }

  private static String kind(String group, ReservedGroups reserved) {
    if (reserved.has(group)) {
      return group.equals(ReservedGroups.PUBLIC) ? "public" : "email";
    }
    return group.startsWith(User.OWN_GROUP) ? "user" : "group";
  }
}
