package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Json;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.load.CallerScheduler;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class LargeResponsesTest {
  private final ActorSystem system = ActorSystem.create("answers");
  private final CallerQuota unsent = new CallerQuota((10 << 20) / 4);
  private final CallerShare share =
      new CallerLimits(new CallerScheduler(Runnable::run), unsent, unsent, unsent).share("ada");

  @AfterEach
  void stop() {
    system.terminate();
  }

  private static LazyJson numbers(int count) {
    List<Integer> all = Collections.nCopies(count, 1_234_567);
    return LazyJson.array(all, null, number -> LazyJson.of(Json.tree(number)));
  }

  private Call call(Map<String, String> query) {
    return new Call(
        HttpRequest.of("GET", "/"),
        Map.of(),
        query,
        new byte[0],
        Principal.anybody(Role.READ),
        share,
        Set.of());
  }

  private HttpResponse get(LazyJson document) {
    return LargeResponses.of(call(Map.of()), document, 0).toCompletableFuture().join();
  }

  private String body(HttpResponse response) throws Exception {
    return response
        .body()
        .bytes()
        .runFold(ByteString.emptyByteString(), ByteString::concat, system)
        .toCompletableFuture()
        .get(5, TimeUnit.SECONDS)
        .utf8String();
  }

  @Test
  void aLargeDocumentComesInPiecesWithTheLengthAndTagOfTheWhole() throws Exception {
    LazyJson document = numbers(100_000);
    HttpResponse response = get(document);
    byte[] whole = Json.show(document.tree());
    assertThat(response.body()).isInstanceOf(Body.Streamed.class);
    assertThat(response.body().length()).isEqualTo(whole.length);
    HttpRequest get = HttpRequest.of("GET", "/");
    String tag = Caching.applied(get, response).getHeader("ETag").orElseThrow().value();
    HttpResponse small = Caching.applied(get, Responses.json(document.tree()));
    assertThat(tag).isEqualTo(small.getHeader("ETag").orElseThrow().value());
    HttpRequest known = get.addHeader(new HttpHeader("If-None-Match", tag));
    assertThat(Caching.applied(known, response).status()).isEqualTo(304);
    assertThat(body(response))
        .isEqualTo(new String(whole, java.nio.charset.StandardCharsets.UTF_8));
    Call asTexts = call(Map.of("numbers", "text"));
    Router.Handler route = call -> LargeResponses.of(call, document, 0);
    assertThat(body(NumbersAsText.serve(asTexts, route).toCompletableFuture().join()))
        .startsWith("[\"1234567\",\"1234567\",");
  }

  @Test
  void soMuchIsUnderWayAtOnceAsTheHeapCarries() throws Exception {
    LazyJson document = numbers(800_000);
    SinkQueueWithCancel<ByteString> slow =
        get(document).body().bytes().toMat(Sink.queue(), Keep.right()).run(system);
    assertThat(slow.pull().toCompletableFuture().get(5, TimeUnit.SECONDS)).isPresent();
    assertThatThrownBy(() -> get(document))
        .cause()
        .isInstanceOfSatisfying(
            Problem.class, problem -> assertThat(problem.response().status()).isEqualTo(429));
    assertThat(body(get(numbers(100_000)))).as("a smaller one").isNotEmpty();
    slow.cancel();
    for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(5); unsent.used() > 0; ) {
      assertThat(System.nanoTime()).as("the reader is gone").isLessThan(end);
      Thread.onSpinWait();
    }
  }

  @Test
  void aLargeDocumentIsNotRenderedOnTheThreadOfItsRequest() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    LazyJson document =
        LazyJson.of(
            2 * LargeResponses.MAX_STRICT_CHARS,
            () -> {
              threads.add(Thread.currentThread());
              return Json.tree(1);
            });
    assertThat(get(document).status()).isEqualTo(200);
    assertThat(threads).isNotEmpty().doesNotContain(Thread.currentThread());
  }
}
