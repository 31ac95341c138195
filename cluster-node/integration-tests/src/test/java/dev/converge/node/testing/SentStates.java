package dev.converge.node.testing;

import static dev.converge.node.testing.Requests.HTTP;
import static dev.converge.node.testing.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.json.Json;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;

/**
 * Judges every state that a node sends to the devices of users, from the node's recording of its
 * traffic. What a device holds in the end would not show a state that a later page has deleted.
 */
public final class SentStates implements AutoCloseable {
  private static final Limits ANY = new Limits(100_000, 1 << 28, 1 << 28);
  private static final String LAST_DEVICE = "end-of-recording";

  /**
   * A period in which a node may have counted a user among some groups, in milliseconds of its
   * clock.
   */
  public record Membership(String user, Set<String> groups, long from, long until) {}

  private final String url;
  private final String operator;
  private final Queue<JsonNode> lines = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

  /** Starts to record, with an operator's token. */
  public SentStates(String url, String operator) {
    this.url = url;
    this.operator = operator;
    HTTP.sendAsync(
        request("/v1/recording?seconds=3600").build(),
        BodyHandlers.fromLineSubscriber(new Lines()));
    await("the start of the recording").until(() -> !lines.isEmpty());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(url + path))
        .header("Authorization", "Bearer " + operator);
  }

  /**
   * Ends the recording, and fails unless the user had the groups of each state at some time after
   * both its newest write and the request, and before the response.
   *
   * @param connected the users of the devices whose sessions may be older than the recording
   * @return the number of states
   */
  public int judge(Collection<Membership> memberships, Map<String, String> connected) {
    awaitAllLines();
    Map<String, String> users = new HashMap<>(connected);
    List<String> leaks = new ArrayList<>();
    int count = 0;
    for (JsonNode line : lines.stream().filter(it -> it.has("down")).toList()) {
      String device = line.path("device").asText();
      for (Frame frame : FrameCodec.read(Json.write(line.path("down")), ANY)) {
        if (frame instanceof Frame.Welcome welcome) {
          users.put(device, welcome.user());
        }
        for (EntityState state : statesIn(frame)) {
          count++;
          long from = Math.max(state.time(), line.path("at").asLong());
          long until = line.path("answeredAt").asLong();
          if (!isPermitted(users.get(device), state.groups(), from, until, memberships)) {
            leaks.add("%s got %s between %s and %s".formatted(device, state, from, until));
          }
        }
      }
    }
    assertThat(leaks).as("the states that %s has sent to former members", url).isEmpty();
    return count;
  }

  private static List<EntityState> statesIn(Frame frame) {
    List<EntityState> items = new ArrayList<>();
    if (frame instanceof Frame.Changes changes) {
      items.addAll(changes.items());
    } else if (frame instanceof Frame.Answer answer && answer.item() != null) {
      items.add(answer.item());
    }
    items.removeIf(item -> item.state() == null && item.patch() == null);
    return items;
  }

  private static boolean isPermitted(
      String user, List<String> groups, long from, long until, Collection<Membership> all) {
    Set<String> held = new TreeSet<>(Set.of("user:" + user));
    for (Membership it : all) {
      if (it.user().equals(user) && it.from() <= until && from <= it.until()) {
        held.addAll(it.groups());
      }
    }
    return !groups.isEmpty() && held.containsAll(groups);
  }

  /** The lines arrive in order, so that of a last message follows all others. */
  private void awaitAllLines() {
    Frame hello =
        new Frame.Hello(
            1, 1, LAST_DEVICE, "r", "", Map.of(), List.of(), new TreeSet<>(), 0, 0, 0, 0, Set.of());
    Requests.send(
            request("/v1/sync")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofByteArray(FrameCodec.write(List.of(hello)))))
        .expect(200);
    await("the end of the recording")
        .until(() -> lines.stream().anyMatch(it -> it.path("device").asText().equals(LAST_DEVICE)));
    close();
  }

  @Override
  public void close() {
    subscription.thenAccept(Flow.Subscription::cancel);
  }

  private final class Lines implements Flow.Subscriber<String> {
    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription.complete(given);
      given.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(String line) {
      if (!line.isEmpty()) {
        lines.add(Json.read(line.getBytes(UTF_8)));
      }
    }

    @Override
    public void onError(Throwable error) {
      // A recording that ends early lacks the last message.
    }

    @Override
    public void onComplete() {}
  }
}
