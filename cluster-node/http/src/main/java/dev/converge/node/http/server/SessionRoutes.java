package dev.converge.node.http.server;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.AccessGuard;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves {@code /v1/session}: signs a browser in and out, and describes the caller. */
final class SessionRoutes {
  private static final String PATH = "/v1/session";

  private final AccessGuard access;
  private final RuleCheck rules;

  SessionRoutes(AccessGuard access, RuleCheck rules) {
    this.access = access;
    this.rules = rules;
  }

  void addTo(Router router) {
    router
        .add("POST", PATH, Access.OPEN, this::signIn)
        .add("GET", PATH, Access.READ, this::who)
        .add("DELETE", PATH, Access.OPEN, this::signOut);
  }

  private CompletionStage<HttpResponse> signIn(Call call) {
    call.onlyQuery();
    Fields fields = call.fields();
    String token = fields.nonEmptyText("token").strip();
    fields.end();
    return access
        .principalOf(call.request(), token)
        .thenApply(who ->
            Responses.json(shown(who))
                .addHeader(access.sessions().begin(who, token, isEncrypted(call.request()))));
  }

  private CompletionStage<HttpResponse> who(Call call) {
    call.onlyQuery();
    ObjectNode body = shown(call.who());
    if (!RuleCheck.applies(call)) {
      return CompletableFuture.completedFuture(Responses.json(body));
    }
    return rules
        .user(call)
        .thenApply(user -> {
          body.set("groups", Json.tree(new TreeSet<>(user.groups())));
          return Responses.json(body);
        });
  }

  private CompletionStage<HttpResponse> signOut(Call call) {
    call.onlyQuery();
    return access
        .sessions()
        .end(call.request(), isEncrypted(call.request()))
        .thenApply(header -> Responses.noContent().addHeader(header));
  }

  /**
   * Returns whether the node or a proxy in front of it uses TLS; the browser's origin reveals the
   * latter.
   */
  private boolean isEncrypted(HttpRequest request) {
    return access.isEncrypted()
        || request
            .getHeader("Origin")
            .map(HttpHeader::value)
            .filter(origin -> origin.startsWith("https:"))
            .isPresent();
  }

  private static ObjectNode shown(Principal who) {
    ObjectNode node = Json.object().put("name", who.name()).put("role", who.role().toString());
    who.until().ifPresent(end -> node.put("until", end.toString()));
    if (!who.scopes().isAll()) {
      node.set("keys", Json.tree(who.scopes().keys()));
      node.set("types", Json.tree(who.scopes().types()));
    }
    return node;
  }
}
