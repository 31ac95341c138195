package dev.converge.node.http.forwarding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.CallerLimits;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.RequestSpans;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.threads.ScalaStages;
import io.opentelemetry.api.OpenTelemetry;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Forwarded requests and their bodies, in a region whose responses the test scripts. */
class ForwardingTest {
  private static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "hops");
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final ByteString PIECE = ByteString.fromArray(new byte[128 << 10]);
  private static final int MOST_BODIES = 256;

  private final Map<String, Region.Handler> services = new HashMap<>();
  private final Queue<CompletionStage<byte[]>> responses = new ArrayDeque<>();
  private final List<Delivery> deliveries = new ArrayList<>();
  private final Region region =
      (Region)
          Proxy.newProxyInstance(
              Region.class.getClassLoader(),
              new Class<?>[] {Region.class},
              (proxy, method, arguments) -> respond(method.getName(), arguments));
  private final StreamedBodies bodies = new StreamedBodies(region, SYSTEM);

  /** A response that never ends, and whose client has read only its first piece. */
  private record Download(String id, CompletableFuture<?> released) {}

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  private @Nullable Object respond(String method, Object[] arguments) {
    return switch (method) {
      case "worker" -> "eu-1";
      case "hold" -> Optional.empty();
      case "serve" -> services.put((String) arguments[0], (Region.Handler) arguments[1]);
      case "call" -> {
        deliveries.add((Delivery) arguments[3]);
        yield responses.remove();
      }
      default -> throw new UnsupportedOperationException(method);
    };
  }

  private static CompletionStage<byte[]> status(int status) {
    HttpResponse response = HttpResponse.create().withStatus(status);
    return completedFuture(
        ResponseEnvelope.WIRE.encode(ResponseEnvelope.of(response, new byte[0], "", "")));
  }

  /** Forwards a write whose first host is lost; a repetition gets {@code second}. */
  private CompletableFuture<HttpResponse> write(boolean hasKey, CompletionStage<byte[]> second) {
    responses.add(failedFuture(CallException.unanswered("the host was lost")));
    responses.add(second);
    RequestSpans spans = new RequestSpans(OpenTelemetry.noop(), false);
    Forwarding forwarding =
        new Forwarding(new Forwarding.Worker(region, PartitionLayout.SINGLE, bodies, spans, LIMIT));
    Router.Route route =
        new Router.Route(
            "POST",
            "/v1/entities/{type}/{id}",
            Access.WRITE,
            call -> failedFuture(new AssertionError("the partition is hosted elsewhere")),
            false);
    HttpRequest request = HttpRequest.of("POST", "/v1/entities/counter/a");
    if (hasKey) {
      request = request.addHeader(new HttpHeader("Idempotency-Key", "k1"));
    }
    return forwarding
        .placed(route, call -> 0)
        .handle(
            new Call(
                request,
                Map.of(),
                Map.of(),
                new byte[0],
                Principal.anybody(Role.WRITE),
                CallerLimits.of(MemoryBudget.ofHeap(), Runnable::run).share(""),
                Set.of()))
        .toCompletableFuture();
  }

  private static void assertOutcomeUnknown(CompletableFuture<HttpResponse> response) {
    assertThat(response)
        .failsWithin(LIMIT)
        .withThrowableThat()
        .havingCause()
        .withMessageContaining("may have been executed")
        .isInstanceOfSatisfying(
            Problem.class, problem -> assertThat(problem.is(ProblemType.NO_ANSWER)).isTrue());
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 409})
  void aWriteWithAKeyIsRepeatedAtTheNextHost(int status) {
    assertThat(write(true, status(status)).join().status()).isEqualTo(status);
    assertThat(deliveries).containsExactly(Delivery.ONCE, Delivery.REPEATABLE);
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 503})
  void aRefusedRepetitionLeavesTheOutcomeUnknown(int status) {
    assertOutcomeUnknown(write(true, status(status)));
    assertThat(responses).isEmpty();
  }

  @Test
  void aRepetitionThatFindsNoHostLeavesTheOutcomeUnknown() {
    assertOutcomeUnknown(
        write(true, failedFuture(new PartitionUnavailableException(0, "it has no host"))));
    assertThat(responses).isEmpty();
  }

  @Test
  void aWriteWithoutAKeyIsNotRepeated() {
    assertOutcomeUnknown(write(false, status(200)));
    assertThat(deliveries).containsExactly(Delivery.ONCE);
  }

  private Download download(String caller) {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    Source<ByteString, ?> endless =
        Source.repeat(PIECE)
            .watchTermination((none, ended) ->
                ScalaStages.plain(ended).handle((done, e) -> released.complete(true)));
    HttpResponse response =
        HttpResponse.create().withBody(Body.chunked(MediaTypes.OCTET_STREAM, endless));
    return new Download(
        bodies.begin(response, caller).toCompletableFuture().join().rest(), released);
  }

  private CompletableFuture<Integer> readPiece(Download download) {
    return requireNonNull(services.get("http-body/1"))
        .handle(new Region.Request(-1, "eu-2", LIMIT, download.id().getBytes(UTF_8)))
        .thenApply(piece -> piece.length)
        .toCompletableFuture();
  }

  @Test
  void beyondTheLimitTheCallerWithTheMostBodiesLosesItsIdlest() {
    Download oldest = download("ada");
    List<Download> many = new ArrayList<>();
    while (many.size() < MOST_BODIES - 1) {
      many.add(download("bob"));
    }
    assertThat(readPiece(many.get(0))).succeedsWithin(LIMIT);

    Download newest = download("eve");

    Download idlest = many.remove(1);
    assertThat(readPiece(idlest))
        .failsWithin(LIMIT)
        .withThrowableThat()
        .withMessageContaining("was not being read");
    assertThat(idlest.released()).succeedsWithin(LIMIT);
    many.addAll(List.of(oldest, newest));
    for (Download kept : many) {
      assertThat(readPiece(kept)).succeedsWithin(LIMIT).isEqualTo(PIECE.size());
    }
  }
}
