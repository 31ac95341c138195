package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.escrow.EscrowState;
import dev.converge.node.history.Author;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Serves {@code POST /v1/shares/reclaim}, which takes a holder's share in each escrow. */
record ReclaimRoute(Entities entities, Executor blocking) {
  private static final int PAGE = 10_000;
  private static final Duration PAGE_TIME = Duration.ofSeconds(5);

  void addTo(Router router) {
    router.add("POST", "/v1/shares/reclaim", Access.OPERATE, this::reclaim);
  }

  @SuppressWarnings("unchecked") // the test identifies the type
  private CompletionStage<HttpResponse> reclaim(Call call) {
    ScopeCheck.all(call.who(), "reclaiming a share");
    call.onlyQuery();
    Fields fields = call.fields();
    String holder = fields.nonEmptyText("holder");
    String prefix = fields.has("prefix") ? fields.text("prefix") : "";
    String after = fields.has("after") ? fields.text("after") : "";
    fields.end();
    if (!Escrow.isHolder(holder)) {
      throw new BadInputException("'holder' must be device:NAME or node:NAME", "holder");
    }
    EntityType<?, ?, ?> hosted = entities.hostedTypes().get(Escrow.TYPE.name());
    if (hosted == null || !Escrow.is(hosted)) {
      throw Problem.conflict(
          "this node does not host the built-in type 'escrow'; see converge.entities.crdt-types");
    }
    var type = (EntityType<EscrowCommand, ?, EscrowState>) hosted;
    RunOptions options = RunOptions.DEFAULT.by(Author.of(call.who()));
    return CompletableFuture.supplyAsync(
        () -> Responses.json(page(type, holder, entities.ids(type, prefix, after, PAGE), options)),
        blocking);
  }

  /** Blocks. */
  private ObjectNode page(
      EntityType<EscrowCommand, ?, EscrowState> type,
      String holder,
      List<String> ids,
      RunOptions options) {
    ObjectNode response = Json.object();
    ObjectNode reclaimed = response.putObject("reclaimed");
    ObjectNode failed = response.putObject("failed");
    long started = System.nanoTime();
    int done = 0;
    while (done < ids.size() && System.nanoTime() - started < PAGE_TIME.toNanos()) {
      String id = ids.get(done++);
      try {
        EscrowState state = entities.peek(type, id).orElse(null);
        EscrowCommand command = new EscrowCommand.Reclaim(holder);
        if (state != null
            && state.isReclaimable(holder)
            && !entities
                .get(type, id)
                .run(command, options)
                .toCompletableFuture()
                .join()
                .written()
                .isEmpty()) {
          reclaimed.put(id, Math.max(0, state.share(holder) - state.bookkeeping().held(holder)));
        }
      } catch (RuntimeException e) {
        Throwable cause = Failures.cause(e);
        if (cause instanceof CommandRefusedException refused) {
          throw refused; // the holder is a member, for the other entities too
        }
        failed.put(id, String.valueOf(cause.getMessage()));
      }
    }
    return done < ids.size() || done == PAGE
        ? response.put("next", ids.get(done - 1))
        : response.putNull("next");
  }
}
