package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.GroupQuery.Grant;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.ReservedGroups;
import dev.converge.node.security.access.User;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tells an operator who can read an entity, and why. */
final class ReaderRoutes {
  private static final int MAX_GRANTS = 1_000;

  private final EntityHost entities;
  private final HostedTypes types;
  private final RuleCheck check;

  /** The types that public links can show. */
  private final Set<String> linked;

  ReaderRoutes(EntityHost entities, HostedTypes types, RuleCheck check, Set<String> linked) {
    this.linked = linked;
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
    ArrayNode from = body.putArray("from");
    ArrayNode shown = body.putArray("readers");
    if (!rules.types().contains(type)) {
      return CompletableFuture.completedFuture(Responses.json(body.put("complete", true)));
    }
    return rules
        .chain(type, id, entities)
        .thenCompose(chain -> {
          addAncestors(from, chain);
          return check
              .readers()
              .groups()
              .grantsOf(chain.readers(), MAX_GRANTS + 1)
              .thenApply(grants -> {
                List<Grant> first = grants.stream().limit(MAX_GRANTS).toList();
                addReaders(shown, type, chain.readers(), first);
                return Responses.json(body.put("complete", grants.size() <= MAX_GRANTS));
              });
        });
  }

  /** Adds the ancestors up to the one that names the readers, or at which the chain breaks. */
  private static void addAncestors(ArrayNode from, Chain chain) {
    List<Chain.Link> links = chain.links();
    for (int i = 1; i < links.size() && (links.get(i - 1).inherits() || !chain.isWhole()); i++) {
      Chain.Link link = links.get(i);
      from.addObject()
          .put("type", Keys.typeOf(link.key()))
          .put("id", Keys.idOf(link.key()))
          .put("status", link.status().name().toLowerCase(Locale.ROOT));
    }
  }

  private void addReaders(ArrayNode shown, String type, Set<String> readers, List<Grant> grants) {
    for (String group : new TreeSet<>(readers)) {
      ArrayNode users =
          shown.addObject().put("group", group).put("kind", kind(type, group)).putArray("grants");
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

  private String kind(String type, String group) {
    if (group.equals(ReservedGroups.PUBLIC)) {
      return linked.contains(type) ? "public" : "group";
    }
    if (check.readers().groups().reserved().has(group)) {
      return "email";
    }
    return group.startsWith(User.OWN_GROUP) ? "user" : "group";
  }
}
