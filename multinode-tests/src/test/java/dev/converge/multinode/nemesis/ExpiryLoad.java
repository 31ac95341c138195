package dev.converge.multinode.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Documents that expire within the run, and others that must outlast it. */
final class ExpiryLoad {
  /** The least {@code expire-after}. */
  static final Duration SHORT = Duration.ofMinutes(1);

  private static final Duration SOON = Duration.ofSeconds(6);
  private static final Duration LONG = Duration.ofMinutes(15);

  /** A purge is never due, because it also waits for the offline horizon. */
  static final String SETTINGS =
      """
      converge.documents.session {}
      converge.lifetimes.session { expire-after = %ss, expire-at = until, purge-after = 1h }
      converge.documents.basket {}
      converge.lifetimes.basket.expire-after = %ss
      """
          .formatted(SHORT.toSeconds(), LONG.toSeconds());

  private final Callers callers;
  private final InstantSource trueTime;
  private final AtomicInteger numbers = new AtomicInteger();

  /** The earliest time at which each document may expire, by {@code type/id}. */
  private final Map<String, Instant> due = new ConcurrentHashMap<>();

  /** The documents that have no date. */
  private final Set<String> idle = ConcurrentHashMap.newKeySet();

  /** When each document was first seen as deleted. */
  private final Map<String, Instant> expired = new ConcurrentHashMap<>();

  ExpiryLoad(Callers callers, InstantSource trueTime) {
    this.trueTime = trueTime;
    this.callers = callers;
    int nodes = callers.group.names().size();
    callers.write(250 * nodes, this::create);
    callers.read(250 * nodes, (node, _) -> watch(node, "session"));
  }

  private void create(String node, Random random) {
    Instant now = trueTime.instant();
    boolean hasDate = random.nextBoolean();
    boolean isLong = random.nextInt(4) == 0;
    Instant until = now.plus(isLong ? LONG : hasDate ? SOON : SHORT);
    String entity = (isLong && !hasDate ? "basket/" : "session/") + numbers.incrementAndGet();
    due.put(entity, until);
    if (!hasDate) {
      idle.add(entity);
    }
    Map<String, String> fields = Map.of(hasDate ? "until" : "note", until.toString());
    JsonNode response =
        callers
            .http(node)
            .post(path(entity) + "?timeout=2s", Map.of("command", "patch", "fields", fields))
            .body();
    if (response.path("writeOutcome").asText().equals("not-done")) {
      due.remove(entity);
    }
  }

  private static String path(String entity) {
    return "/v1/entities/" + entity;
  }

  /** Notes the expired documents of a type; returns false if the node serves none. */
  private boolean watch(String node, String type) {
    JsonHttp http = callers.http(node);
    JsonHttp.Answer list = http.get(path(type) + "?states=true&limit=1000");
    if (list.status() != 200) {
      return false;
    }
    Set<String> missing = new HashSet<>(due.keySet());
    missing.removeIf(it -> !it.startsWith(type) || expired.containsKey(it));
    list.body().findValuesAsText("id").forEach(id -> missing.remove(type + "/" + id));
    for (String entity : missing) {
      if (http.get(path(entity) + "?timeout=1s").body().at("/state/deleted").asBoolean()) {
        expired.putIfAbsent(entity, trueTime.instant());
      }
    }
    return true;
  }

  int expiries() {
    return expired.size();
  }

  boolean hasIdleExpiry() {
    return expired.keySet().stream().anyMatch(idle::contains);
  }

  /** Checks that nothing has expired early, and that nothing is purged. */
  void check() {
    for (String node : callers.group.names()) {
      callers.group.await(
          "the documents at " + node,
          AccountLoad.LIMIT,
          () -> watch(node, "session") && watch(node, "basket"));
    }
    System.out.printf("%s of %s documents have expired%n", expired.size(), due.size());
    assertThat(expired)
        .allSatisfy((entity, at) -> assertThat(at).as(entity).isAfterOrEqualTo(due.get(entity)));

    List<Map<String, Object>> restores =
        expired.keySet().stream()
            .map(it -> it.substring(it.indexOf('/') + 1))
            .map(id -> Map.of("id", id, "body", Map.of("command", "restore")))
            .toList();
    JsonHttp http = callers.http(callers.group.names().getFirst());
    assertThat(http.post(path("session"), Map.of("commands", restores)).body().path("results"))
        .hasSameSizeAs(restores)
        .allSatisfy(it -> assertThat(it.at("/state/fields")).as("%s", it).hasSize(1));
  }
}
