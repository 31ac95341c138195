package dev.converge.node.http.stream;

import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.LargeResponses;
import dev.converge.node.http.NumbersAsText;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Router;
import dev.converge.node.http.UnsentData;
import dev.converge.node.http.admission.Connections;
import dev.converge.node.http.entity.EntityHost;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Json;
import dev.converge.node.json.LazyJson;
import dev.converge.node.store.DistributedData;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.http.javadsl.model.ws.WebSocketUpgrade;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * {@code GET /v1/stream}: a WebSocket, over which a client subscribes to many keys and entities. A
 * slow client gets only the newest state of each subscription.
 */
final class StreamRoutes {
  private static final int MAX_MESSAGE = 16_384;
  private static final Duration MESSAGE_TIME = Duration.ofSeconds(5);

  private final DistributedData store;
  private final EntityHost entities;
  private final HostedTypes types;
  private final RuleCheck rules;
  private final Connections connections;
  private final Materializer materializer;

  StreamRoutes(
      DistributedData store,
      EntityHost entities,
      HostedTypes types,
      RuleCheck rules,
      Connections connections,
      Materializer materializer) {
    this.store = store;
    this.entities = entities;
    this.types = types;
    this.rules = rules;
    this.connections = connections;
    this.materializer = materializer;
  }

  void addTo(Router router) {
    router.add("GET", "/v1/stream", Access.READ, this::stream);
  }

  private CompletionStage<HttpResponse> stream(Call call) {
    call.onlyQuery();
    Optional<WebSocketUpgrade> upgrade =
        call.request().getAttribute(AttributeKeys.webSocketUpgrade);
    if (upgrade.isEmpty()) {
      throw new Problem(
              ProblemType.UPGRADE_REQUIRED,
              "this route requires a WebSocket; connect with ws:// or wss://")
          .withHeader(RawHeader.create("Upgrade", "websocket"))
          .withHeader(Connection.create("upgrade"));
    }
    boolean numbersAsText = NumbersAsText.isWanted(call);
    WebSocketEnd end = new WebSocketEnd(connections::isLeaving);
    StreamSession session =
        new StreamSession(store, entities, types, rules, call.who(), call.share());
    return CompletableFuture.completedFuture(
        end.accept(
            materializer.system(),
            upgrade.get(),
            connections.webSocket(
                flow(session, call.share(), end, numbersAsText),
                call,
                why -> end.because(WebSocketEnd.POLICY, why))));
  }

  private Flow<Message, Message, NotUsed> flow(
      StreamSession session, CallerShare share, WebSocketEnd end, boolean numbersAsText) {
    UnsentData unsent = share.unsent();
    Sink<Message, CompletionStage<Done>> in =
        Flow.<Message>create()
            .mapAsync(1, message -> text(message, end))
            .takeWhile(Optional::isPresent)
            .mapAsync(1, text -> share.subscribe(() -> taken(session, text.orElseThrow(), end)))
            .takeWhile(continues -> continues)
            .toMat(Sink.ignore(), Keep.right())
            .mapMaterializedValue(
                ended ->
                    ended.whenComplete(
                        (done, error) -> {
                          session.close();
                          unsent.close();
                        }));
    Source<Message, NotUsed> out =
        session
            .outbox()
            .read()
            .mapAsync(1, next -> share.compute(() -> messages(next, unsent, numbersAsText)))
            .recover(
                new PFBuilder<Throwable, List<Message>>()
                    .matchAny(
                        error -> {
                          Problem problem = Problem.of(error);
                          end.because(WebSocketEnd.TRY_LATER, String.valueOf(problem.getMessage()));
                          return List.of();
                        })
                    .build())
            .mapConcat(messages -> messages);
    return Flow.fromSinkAndSourceCoupled(in, out);
  }

  private static List<Message> messages(
      StreamSession.Message next, UnsentData unsent, boolean numbersAsText) {
    return next.documents().stream().map(one -> message(one, unsent, numbersAsText)).toList();
  }

  private static Message message(LazyJson document, UnsentData unsent, boolean numbersAsText) {
    if (!document.fits(LargeResponses.MAX_STRICT_CHARS)) {
      return unsent.textMessage(document, numbersAsText);
    }
    String text = new String(Json.show(document.tree()), StandardCharsets.UTF_8);
    return unsent.textMessage(numbersAsText ? NumbersAsText.converted(text) : text);
  }

  private static CompletionStage<Boolean> taken(
      StreamSession session, String text, WebSocketEnd end) {
    boolean continues = session.message(text);
    if (!continues) {
      end.because(WebSocketEnd.POLICY, "too many unread responses");
    }
    return session.loaded().thenApply(done -> continues);
  }

  /** Returns the complete message; empty if it is invalid, which the close frame reports. */
  private CompletionStage<Optional<String>> text(Message message, WebSocketEnd end) {
    if (!message.isText()) {
      end.because(WebSocketEnd.NOT_TEXT, "only text messages are supported");
      return CompletableFuture.completedFuture(Optional.empty());
    }
    TextMessage text = message.asTextMessage();
    if (text.isStrict()) {
      return CompletableFuture.completedFuture(checked(text.getStrictText(), end));
    }
    // Abandoning a message closes the connection at once, so the reason is set beforehand.
    end.because(
        WebSocketEnd.POLICY,
        "a message must arrive completely within " + MESSAGE_TIME.toSeconds() + " seconds");
    return text.getStreamedText()
        .completionTimeout(MESSAGE_TIME)
        .scan("", String::concat)
        .takeWhile(part -> checked(part, end).isPresent(), true)
        .runWith(Sink.last(), materializer)
        .thenApply(
            whole -> {
              Optional<String> taken = checked(whole, end);
              taken.ifPresent(good -> end.notYet());
              return taken;
            })
        .exceptionally(tooLate -> Optional.empty());
  }

  private static Optional<String> checked(String text, WebSocketEnd end) {
    if (text.length() <= MAX_MESSAGE) {
      return Optional.of(text);
    }
    end.because(
        WebSocketEnd.TOO_LARGE, "a message must have at most " + MAX_MESSAGE + " characters");
    return Optional.empty();
  }
}
