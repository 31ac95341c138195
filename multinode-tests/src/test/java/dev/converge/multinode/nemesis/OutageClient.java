package dev.converge.multinode.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.history.FeedEntry;
import dev.converge.multinode.history.Operation;
import dev.converge.multinode.history.Operation.Action;
import dev.converge.multinode.history.Operation.Level;
import dev.converge.multinode.history.Operation.Outcome;
import dev.converge.multinode.nemesis.Client.Answer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A client with a session and a feed cursor, which records its operations. One thread. */
final class OutageClient {
  private final Client http = new Client("Converge-Session");
  private final MultiNode group;
  private final Recorder recorder;
  private final int session;
  private int writes;
  private String cursor = "start";
  private int position;

  OutageClient(MultiNode group, Recorder recorder, int session) {
    this.group = group;
    this.recorder = recorder;
    this.session = session;
  }

  /**
   * Adds a new element to a cart, or as a batch to several. The request goes to each of the nodes
   * with one idempotency key, as if the earlier responses were lost.
   */
  void add(List<String> nodes, List<String> carts, Level level) {
    String element = nextValue();
    Map<String, ?> command = Keys.CART.adding(element);
    boolean isBatch = carts.size() > 1;
    Object body = isBatch ? batch(carts, command) : command;
    String path = (isBatch ? "/v1/batch" : path(carts.get(0))) + writeLevel(level);
    long from = recorder.now();
    String node = nodes.get(0);
    Answer answer = http.send(url(node, path), body, level != Level.LOCAL, element);
    for (String other : nodes.subList(1, nodes.size())) {
      Answer again = http.send(url(other, path), body, level != Level.LOCAL, element);
      if (outcome(again) != Outcome.UNKNOWN) {
        node = other;
        answer = again;
      }
    }
    for (int part = 0; part < carts.size(); part++) {
      JsonNode cart = isBatch ? answer.body().path("results").path(part) : answer.body();
      record(
          node,
          Action.ADD,
          carts.get(part),
          element,
          level,
          from,
          answer,
          Keys.CART.elements(cart));
    }
  }

  private static Object batch(List<String> carts, Object command) {
    return Map.of(
        "commands",
        carts.stream()
            .map(key -> Map.of("type", "cart", "id", key.split("/", 2)[1], "body", command))
            .toList());
  }

  void put(String node, String document, Level level) {
    String value = nextValue();
    write(
        node,
        Action.PUT,
        document,
        value,
        level,
        Map.of("command", "patch", "fields", Map.of("v", value)));
  }

  /** Takes or releases a claim. */
  void claim(String node, Action action, String claim, Level level) {
    String owner = "owner-" + session;
    write(node, action, claim, owner, level, Map.of("command", word(action), "owner", owner));
  }

  private void write(
      String node, Action action, String key, String value, Level level, Object command) {
    long from = recorder.now();
    Answer answer =
        http.send(url(node, path(key) + writeLevel(level)), command, level != Level.LOCAL, null);
    record(node, action, key, value, level, from, answer, state(key, answer.body()));
  }

  void read(String node, Action action, String key, Level level) {
    if (level == Level.SESSION && !http.hasToken()) {
      return;
    }
    long from = recorder.now();
    Answer answer =
        http.send(
            url(node, path(key) + "?timeout=1s&read=" + word(level)),
            null,
            level == Level.SESSION,
            null);
    record(node, action, key, "", level, from, answer, state(key, answer.body()));
  }

  /** Reads the next page of the feed, and returns whether it had entries. */
  boolean readFeed(String node) {
    long from = recorder.now();
    Answer answer = http.plain(url(node, "/v1/feed?states=true&from=" + encode(cursor)), null);
    List<String> entries =
        answer.body().path("events").valueStream().map(OutageClient::entry).toList();
    record(node, Action.FEED, "feed", String.valueOf(position), Level.LOCAL, from, answer, entries);
    if (answer.outcome() == Outcome.OK) {
      cursor = answer.body().path("next").asText();
      position += entries.size();
    }
    return !entries.isEmpty();
  }

  private static String entry(JsonNode entry) {
    return new FeedEntry(
            entry.path("time").asText(),
            entry.path("type").asText() + "/" + entry.path("id").asText(),
            value(entry.path("event")),
            entry.hasNonNull("duplicateOf") ? FeedEntry.DUPLICATE : entry.path("decision").asText(),
            value(entry.path("state")))
        .toString();
  }

  private static List<String> state(String key, JsonNode entity) {
    return key.startsWith("cart/")
        ? Keys.CART.elements(entity)
        : List.of(value(entity.path("state")));
  }

  /** Returns the item, owner or field of an event or a state, which has at most one of them. */
  private static String value(JsonNode json) {
    return json.path("item").asText() + json.path("owner").asText() + json.at("/fields/v").asText();
  }

  private void record(
      String node,
      Action action,
      String key,
      String value,
      Level level,
      long from,
      Answer answer,
      List<String> seen) {
    Outcome outcome = outcome(answer);
    recorder.add(
        new Operation(
            session,
            node,
            action,
            key,
            value,
            stands(answer) ? Level.LOCAL : level,
            from,
            recorder.now(),
            outcome,
            outcome == Outcome.OK
                ? seen
                : List.of(answer.status() + " " + answer.body().path("detail").asText())));
  }

  private static Outcome outcome(Answer answer) {
    if (stands(answer)) {
      return Outcome.OK;
    }
    // Overload is a valid reason to refuse, and says nothing about other attempts.
    return answer.status() == 408 || answer.status() == 429 ? Outcome.UNKNOWN : answer.outcome();
  }

  /** Returns whether a write missed its level but is committed, like a local write. */
  private static boolean stands(Answer answer) {
    return answer.body().path("stands").asBoolean();
  }

  private String nextValue() {
    return "s" + session + "-" + ++writes;
  }

  private String url(String node, String path) {
    return "http://127.0.0.1:" + group.servicePort(node) + path;
  }

  private static String path(String key) {
    String[] typeAndId = key.split("/", 2);
    return "/v1/entities/" + typeAndId[0] + "/" + encode(typeAndId[1]);
  }

  private static String writeLevel(Level level) {
    return "?timeout=2s&write=" + word(level == Level.SESSION ? Level.LOCAL : level);
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
