package dev.converge.node.http.edge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.node.http.Call;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.StreamEnd;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.sync.gateway.Gateway;
import dev.converge.node.sync.gateway.SyncLink;
import dev.converge.node.sync.registry.DeviceRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Streams live states as Server-Sent Events. The node polls the gateway for the client after each
 * consumed event, so a slow client gets the newest states and nothing is buffered.
 */
final class SyncEvents {
  private static final long DELAY = 50_000;

  private final Gateway gateway;
  private final SyncMetrics metrics;

  SyncEvents(Gateway gateway, SyncMetrics metrics) {
    this.gateway = gateway;
    this.metrics = metrics;
  }

  CompletionStage<HttpResponse> open(Call call) {
    Optional<String> session = Optional.ofNullable(call.query().get("session"));
    call.onlyQuery("session", "type", "prefix", "from");
    if (session.isPresent()) {
      call.onlyQuery("session", "from"); // its hello has named the entities
    } else if (!call.query().containsKey("type")) {
      throw Problem.badParameter(
          "type",
          "query parameter 'type' or 'session' is required, for example"
              + " ?type=note&prefix=north/; alternatively, connect with a WebSocket");
    }
    String from = call.header("Last-Event-ID").orElse(call.query("from", ""));
    SyncLink link =
        gateway.link(session, session.isPresent() ? call.who() : reader(call.who()), "sse");
    CompletionStage<?> opened =
        session.isPresent() ? CompletableFuture.allOf() : handshake(link, call);
    return opened
        .thenCompose(
            _ -> link.respond(new Frame.Got(0, from.isEmpty() ? null : from, List.of(), 0)))
        .thenApply(first ->
            EventStream.encoded(
                call,
                messages(link, checked(first)),
                (message, unsent) -> unsent.bytes(event(message))))
        .whenComplete((_, error) -> {
          if (error != null) {
            link.close();
          }
        });
  }

  /** Only a caller that cannot write may share the readers' name with an enrolled device. */
  private static Principal reader(Principal who) {
    return who.device().isPresent() ? who : who.withRole(Role.READ);
  }

  private static CompletionStage<?> handshake(SyncLink link, Call call) {
    String type = call.query("type", "");
    Frame hello =
        new Frame.Hello(
            Frame.PROTOCOL,
            Frame.PROTOCOL,
            call.who().device().orElse(DeviceRegistry.READER),
            "0",
            call.header("User-Agent").orElse(""),
            Map.of(),
            List.of(Filter.all(type, call.query("prefix", ""))),
            new TreeSet<>(),
            System.currentTimeMillis(),
            0,
            0,
            0);
    return link.respond(hello)
        .thenAccept(response -> {
          Frame.Welcome welcome = (Frame.Welcome) checked(response).get(0);
          if (!welcome.denied().isEmpty()) {
            throw new Problem(
                ProblemType.FORBIDDEN,
                "the token does not grant access to "
                    + type
                    + " "
                    + call.query("prefix", "")
                    + "...");
          }
          if (!welcome.types().containsKey(type)) {
            throw Problem.badParameter("type", "entity type '" + type + "' not found");
          }
        });
  }

  /** Turns a problem into a status while the stream has not begun. */
  private static List<Frame> checked(List<Frame> response) {
    if (response.getLast() instanceof Frame.Problem problem) {
      ProblemType type =
          switch (problem.code()) {
            case Frame.Problem.NOT_ALLOWED, Frame.Problem.REVOKED -> ProblemType.FORBIDDEN;
            case Frame.Problem.HELLO_FIRST -> ProblemType.NOT_FOUND;
            case Frame.Problem.BAD_FRAME -> ProblemType.BAD_REQUEST;
            default -> ProblemType.UNAVAILABLE;
          };
      throw new Problem(type, problem.detail());
    }
    return response;
  }

  private Source<List<Frame>, NotUsed> messages(SyncLink link, List<Frame> first) {
    Source<List<Frame>, NotUsed> later =
        Source.unfoldAsync(
            cursor(first),
            from ->
                from.isEmpty()
                    ? completedFuture(Optional.empty())
                    : link.respond(new Frame.Got(0, from.get(), List.of(), DELAY))
                        .thenApply(
                            response -> Optional.of(Pair.create(cursor(response), response))));
    return Source.single(first)
        .concat(later)
        .merge(pushes(link), true)
        .watchTermination((none, ended) -> {
          StreamEnd.then(ended, link::close);
          return none;
        });
  }

  /** Streams the messages that the gateway pushes, until the link is to be closed. */
  private static Source<List<Frame>, NotUsed> pushes(SyncLink link) {
    return Source.unfoldAsync(
            link,
            same -> same.next().thenApply(next -> next.map(frames -> Pair.create(same, frames))))
        .filter(SyncLink::isMessage);
  }

  private static Optional<String> cursor(List<Frame> message) {
    return message.getLast() instanceof Frame.Changes changes
        ? Optional.of(changes.from())
        : Optional.empty();
  }

  private ByteString event(List<Frame> message) {
    String id = cursor(message).map(from -> "id: " + from + "\n").orElse("");
    ByteString event =
        ByteString.fromString(
            id + "data: " + new String(FrameCodec.write(message), UTF_8) + "\n\n");
    metrics.sent(event.size(), event.size());
    return event;
  }
}
