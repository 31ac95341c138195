package dev.converge.node.http;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.sync.Phone;
import dev.converge.node.testing.NodeFixture;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A served type whose code fails, as HTTP clients, devices and operators see it. */
class FailingCodeOverHttpTest {
  @TempDir static Path folder;
  @RegisterExtension static final NodeFixture NODE = new NodeFixture();

  /** The word {@code onEvent:linkage} makes {@code onEvent} throw a linkage error, and so on. */
  record Say(String word) {}

  private static void failIf(String place, String word) {
    if (word.equals(place + ":stack")) {
      assertThat("word ".repeat(200_000)).matches("(\\w|\\s)*");
    } else if (word.equals(place + ":linkage")) {
      throw new NoClassDefFoundError("com/example/Missing");
    } else if (word.equals(place + ":runtime")) {
      throw new ArithmeticException("/ by zero");
    }
  }

  private static final class LastWord extends ReplicatedEntity<Say, Say, String> {
    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public Effect<Say> onCommand(String state, Say say) {
      failIf("onCommand", say.word());
      return Effect.persist(say);
    }

    @Override
    public String onEvent(String state, Say say, EventContext context) {
      failIf("onEvent", say.word());
      return say.word();
    }
  }

  /** A type of which no entity can be created; it must not affect the others. */
  private static final EntityType<Say, Say, String> BROKEN =
      EntityType.of(
          "broken",
          Say.class,
          id -> {
            throw new NoClassDefFoundError("com/example/Missing");
          });

  private record Served(EntityType<Say, Say, String> type) implements HostedType<Say, Say, String> {
    @Override
    public Say command(String name, Fields fields) {
      String word = fields.text("word");
      failIf("parse", word);
      return new Say(word);
    }

    @Override
    public JsonNode state(String state) {
      failIf("state", state);
      return Json.tree(state);
    }

    @Override
    public JsonNode event(Say event) {
      failIf("event", event.word());
      return Json.tree(event.word());
    }
  }

  @BeforeAll
  static void start() throws Exception {
    NODE.building(node ->
            node.serve(new Served(EntityType.of("word", LastWord::new))).serve(new Served(BROKEN)))
        .start(folder.resolve("data"));
  }

  private static HttpRequest.Builder request(String path) {
    return NODE.request("/v1/" + path);
  }

  private static String send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
    return response.statusCode() + " " + response.body().replace('"', '\'');
  }

  private static String command(String word) {
    return "{'command':'say','word':'" + word + "'}";
  }

  private static String say(String id, String word) throws Exception {
    return send(
        request("entities/word/" + id)
            .header("content-type", "application/json")
            .POST(BodyPublishers.ofString(command(word).replace('\'', '"'))));
  }

  private static List<String> failingCommands() {
    List<String> words = new ArrayList<>();
    for (String place : List.of("parse", "onCommand", "onEvent")) {
      List.of("runtime", "stack", "linkage").forEach(how -> words.add(place + ":" + how));
    }
    return words;
  }

  @Test
  void a_failing_command_gets_500_and_stores_nothing() throws Exception {
    for (String word : failingCommands()) {
      assertThat(say("http", word)).as(word).startsWith("500").contains("code-failed");
    }
    assertThat(say("http", "good")).startsWith("200");
    assertThat(send(request("entities/word/http/history"))).contains("'total':1");
  }

  @Test
  void a_state_that_cannot_be_rendered_fails_reads_and_streams_of_that_entity_alone()
      throws Exception {
    assertThat(say("shown", "state:linkage"))
        .startsWith("500")
        .contains("code-failed", "'stands':true");
    assertThat(send(request("entities/word/shown"))).startsWith("500").contains("Missing");
    assertThat(events("entities/word/shown/changes")).contains("code-failed");

    List<String> messages = new CopyOnWriteArrayList<>();
    WebSocket socket = socket(messages);
    for (String id : List.of("shown", "other")) {
      String subscribe = "{'subscribe':'" + id + "','type':'word','id':'" + id + "'}";
      socket.sendText(subscribe.replace('\'', '"'), true).join();
    }
    await().until(() -> messages.toString().contains("code-failed"));
    assertThat(say("other", "still followed")).startsWith("200");
    await().until(() -> messages.toString().contains("still followed"));
    socket.abort();
    assertThat(say("shown", "good")).startsWith("200");
  }

  @Test
  void the_feed_marks_an_event_that_cannot_be_rendered_and_continues() throws Exception {
    say("fed", "event:linkage");
    say("fed", "the next one");
    await()
        .untilAsserted(() ->
            assertThat(send(request("feed?type=word")))
                .containsSubsequence("'decision':'unreadable'", "Missing", "the next one"));
  }

  private static String events(String path) throws IOException, InterruptedException {
    return HTTP.send(
            request(path).header("accept", "text/event-stream").build(), BodyHandlers.ofString())
        .body();
  }

  private static WebSocket socket(List<String> messages) {
    return HTTP.newWebSocketBuilder()
        .buildAsync(
            URI.create("ws://" + NODE.http() + "/v1/stream"),
            new WebSocket.Listener() {
              @Override
              public @Nullable CompletionStage<?> onText(
                  WebSocket socket, CharSequence text, boolean last) {
                messages.add(text.toString());
                socket.request(1);
                return null;
              }
            })
        .join();
  }

  @Test
  void a_devices_failing_write_is_refused_and_its_next_write_is_applied() throws Exception {
    Phone phone = new Phone("phone-a");
    for (String word : failingCommands()) {
      WriteItem bad = phone.item("word", "device", command(word), "");
      WriteItem next = phone.item("word", "device", command("good"), "", bad);
      List<Verdict> verdicts = phone.write(NODE.http(), bad, next);
      assertThat(verdicts)
          .as(word)
          .extracting(Verdict::is)
          .containsExactly(Verdict.Is.REFUSED, Verdict.Is.APPLIED);
      assertThat(verdicts.get(0).rule()).isEqualTo("code-failed");
    }
  }

  @Test
  void a_device_receives_the_other_entities_when_one_cannot_be_rendered() throws Exception {
    say("d1", "state:stack");
    say("d2", "good");
    Phone phone = new Phone("phone-b", Filter.of("word", "d1", "d2"));
    assertThat(phone.changes(NODE.http(), null, 0).items())
        .extracting(EntityState::id)
        .containsExactly("d2");
  }
}
