package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.NodeBuilder;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Entities with a timer, whose reactions command an inbox. Neither type checks for repetitions, so
 * a firing or a reaction that takes effect twice shows in its state.
 */
final class Reminders {
  private static final List<String> CHANNELS = List.of("mail", "push");

  private static final EntityType<Notice, Notice, List<String>> INBOX =
      EntityType.of("inbox", Inbox::new).withStates().withDeleteEventsOnSnapshot();

  private static final EntityType<Signal, Signal, Bell> REMINDER =
      EntityType.of("reminder", Reminder::new)
          .withStates()
          .withDeleteEventsOnSnapshot()
          .timer("ring", Bell::due, new Ring())
          .timerPerItem("alerts", Bell::alerts, (channel, due) -> new Alert(channel))
          .internal(Ring.class)
          .internal(Alert.class)
          .onStored("armed", Arm.class, (arm, at) -> at.run(INBOX, "all", armed(at.id())))
          .onFinal("rang", Ring.class, (ring, at) -> at.run(INBOX, "all", rang(at.id())));

  private final ClockedCluster cluster;
  private final TestClock clock;
  private final Map<String, Long> dueMillis = new TreeMap<>();

  Reminders(ClockedCluster cluster, TestClock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  /** Adds the types. The short delay saves time, and makes concurrent firings more likely. */
  static NodeBuilder addTo(NodeBuilder node) {
    return node.serve(REMINDER)
        .serve(INBOX)
        .settings(ConfigFactory.parseString("converge.timers.takeover-delay = 100ms"));
  }

  private static Notice armed(String id) {
    return new Notice(id + " armed");
  }

  private static Notice rang(String id) {
    return new Notice(id + " rang");
  }

  /** Creates a reminder, waits until all running nodes have it, and returns its id. */
  String arm(Duration delay) {
    List<Integer> nodes = cluster.running();
    int node = nodes.get(dueMillis.size() % nodes.size());
    String id = "r" + dueMillis.size();
    long due = clock.wallMillis() + delay.toMillis();
    JsonNode command = json("{'command':'arm','due':'%s'}", Instant.ofEpochMilli(due));
    cluster.write(node, "reminder/" + id, command).expect(200);
    dueMillis.put(id, due);
    cluster.replicate();
    return id;
  }

  /**
   * Waits until each running node shows one ring and one alert per channel for every due reminder,
   * and none for others.
   */
  void verifyRings() {
    for (int node : cluster.running()) {
      await("the reminders at " + cluster.name(node))
          .untilAsserted(() -> {
            Map<String, String> fired = new TreeMap<>();
            cluster.states(node, "reminder").forEach((id, state) -> fired.put(id, fired(state)));
            Map<String, String> expected = new TreeMap<>();
            dueMillis.forEach((id, due) ->
                expected.put(id, due <= clock.wallMillis() ? "1 " + CHANNELS : "0 []"));
            assertThat(fired).isEqualTo(expected);
          });
    }
  }

  private static String fired(JsonNode bell) {
    return bell.path("rings").asInt()
        + " "
        + bell.path("alerted").valueStream().map(JsonNode::asText).sorted().toList();
  }

  /** Waits for the one reaction that needs only a majority. */
  void awaitArmedNotice(String id) {
    await("the notice of " + id)
        .untilAsserted(() -> assertThat(inbox(cluster.running().get(0))).contains(armed(id)));
  }

  /** Waits until every reaction has taken effect exactly once. All nodes must be running. */
  void verifyNotices() {
    for (int node : cluster.running()) {
      await("the inbox at " + cluster.name(node))
          .untilAsserted(
              () -> assertThat(inbox(node)).containsExactlyInAnyOrderElementsOf(expectedNotices()));
    }
  }

  private List<Notice> expectedNotices() {
    List<Notice> notices = new ArrayList<>();
    dueMillis.forEach((id, due) -> {
      notices.add(armed(id));
      if (due <= clock.wallMillis()) {
        notices.add(rang(id));
      }
    });
    return notices;
  }

  private List<Notice> inbox(int node) {
    JsonNode texts = cluster.read(node, "inbox/all").expect(200).body().path("state");
    return texts.valueStream().map(text -> new Notice(text.asText())).toList();
  }

  sealed interface Signal {}

  record Arm(Instant due) implements Signal {}

  record Ring() implements Signal {}

  record Alert(String channel) implements Signal {}

  record Bell(
      Optional<Instant> due, int rings, Map<String, Instant> alerts, List<String> alerted) {}

  record Notice(String text) {}

  static final class Reminder extends ReplicatedEntity<Signal, Signal, Bell> {
    @Override
    public Bell emptyState() {
      return new Bell(Optional.empty(), 0, Map.of(), List.of());
    }

    @Override
    public Effect<Signal> onCommand(Bell state, Signal command) {
      return Effect.persist(command);
    }

    @Override
    public Bell onEvent(Bell state, Signal event, EventContext context) {
      Map<String, Instant> alerts = new TreeMap<>(state.alerts());
      if (event instanceof Arm arm) {
        CHANNELS.forEach(channel -> alerts.put(channel, arm.due()));
        return new Bell(Optional.of(arm.due()), state.rings(), alerts, state.alerted());
      }
      if (event instanceof Alert alert) {
        alerts.remove(alert.channel());
        List<String> alerted = new ArrayList<>(state.alerted());
        alerted.add(alert.channel());
        return new Bell(state.due(), state.rings(), alerts, alerted);
      }
      return new Bell(Optional.empty(), state.rings() + 1, alerts, state.alerted());
    }
  }

  static final class Inbox extends ReplicatedEntity<Notice, Notice, List<String>> {
    @Override
    public List<String> emptyState() {
      return List.of();
    }

    @Override
    public Effect<Notice> onCommand(List<String> state, Notice command) {
      return Effect.persist(command);
    }

    @Override
    public List<String> onEvent(List<String> state, Notice event, EventContext context) {
      List<String> next = new ArrayList<>(state);
      next.add(event.text());
      return List.copyOf(next);
    }

    /** A lost disk repeats the calls of some real seconds, which can be many simulated weeks. */
    @Override
    public long rememberRequestsMillis() {
      return Duration.ofDays(365).toMillis();
    }
  }
}
