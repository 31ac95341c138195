package dev.converge.node.access;

import static dev.converge.node.security.SecuredCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.GroupSums;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import dev.converge.pekko.SessionToken;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A user's device that follows the protocol for groups over HTTP, one request at a time. */
public final class RuledDevice {
  /** Posts to {@code /v1/sync} with the user's token. */
  public interface Route {
    HttpResponse<String> post(String body, String... headers) throws Exception;
  }

  /** The states by {@code type|id}. */
  public final Map<String, EntityState> held = new TreeMap<>();

  /** Every frame that has arrived. */
  public final List<Frame> heard = new ArrayList<>();

  /** The keys that were sent as {@code holds}. */
  public final List<String> checked = new ArrayList<>();

  Set<String> can = Capabilities.DEVICE;
  public List<String> groups = List.of();
  public int room;

  private final String name;
  private final List<Filter> want;
  private Route route;
  private String session = "";
  private @Nullable String from;
  private @Nullable String token;
  private @Nullable String history;
  private List<Filter> suspects = List.of();
  private long number;

  public RuledDevice(String name, Route route, String... types) {
    this(name, route, List.of(types).stream().map(type -> Filter.all(type, "")).toList());
  }

  public RuledDevice(String name, Route route, List<Filter> want) {
    this.name = name;
    this.route = route;
    this.want = want;
  }

  /** Sends the following requests elsewhere, in the same session. */
  public void through(Route other) {
    route = other;
  }

  /** Starts a session at another gateway. */
  public Frame moveTo(Route other) throws Exception {
    through(other);
    return hello();
  }

  public Frame hello() throws Exception {
    session = "";
    suspects = List.of();
    Frame answer =
        ask(
            new Frame.Hello(
                1, 1, name, "r", "", Map.of(), want, new TreeSet<>(), 0, 0, 0, 0, can, history));
    if (answer instanceof Frame.Welcome welcome) {
      session = welcome.sync();
    }
    return answer;
  }

  /** Returns the last frame of the response. */
  public Frame ask(Frame frame) throws Exception {
    String body = new String(FrameCodec.write(List.of(frame)), UTF_8);
    HttpResponse<String> response =
        session.isEmpty() ? route.post(body) : route.post(body, "X-Session-Id", session);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    List<Frame> frames = FrameCodec.read(response.body().getBytes(UTF_8), Limits.DEFAULT);
    heard.addAll(frames);
    for (Frame one : frames) {
      history = one instanceof Frame.Mark mark ? mark.history() : history;
      history = one instanceof Frame.Reset reset ? reset.history() : history;
    }
    return frames.get(frames.size() - 1);
  }

  /** Sends one {@code got}, and stores its changes. */
  public Frame poll(long delay, Filter... behind) throws Exception {
    Frame answer = ask(new Frame.Got(1, from, List.of(behind), delay, room, null, suspects));
    if (answer instanceof Frame.Changes changes) {
      store(changes);
    }
    return answer;
  }

  private void store(Frame.Changes changes) {
    Frame.Access access = changes.access();
    if (access != null) {
      groups = access.groups();
      token = access.token();
      held.replaceAll((key, state) ->
          state.withGroups(state.groups().stream().filter(groups::contains).toList()));
      held.values().removeIf(state -> state.groups().isEmpty());
    }
    for (EntityState item : changes.items()) {
      String key = item.type() + '|' + item.id();
      EntityState old = held.get(key);
      if (old == null || SessionToken.parse(item.seen()).covers(SessionToken.parse(old.seen()))) {
        held.remove(key);
        if (!item.gone()) {
          held.put(key, item);
        }
      }
    }
    from = changes.from();
    List<Frame.Sum> sums = changes.sums();
    if (!changes.more()) {
      suspects = sums == null ? List.of() : suspects(sums);
    }
  }

  private List<Filter> suspects(List<Frame.Sum> sums) {
    List<EntityState> written = held.values().stream().filter(one -> one.time() != 0).toList();
    GroupSums own = new GroupSums(want);
    written.forEach(one -> own.add(one.type(), one.id(), one.groups()));
    GroupSums.Difference difference = own.differenceFrom(sums);
    List<Filter> found = new ArrayList<>();
    for (EntityState one : written) {
      if (difference.isSuspect(one.type(), one.id(), one.groups())) {
        found.add(Filter.of(one.type(), one.id()));
        checked.add(one.type() + '|' + one.id());
      }
    }
    return found;
  }

  /** Syncs to the end, and returns the keys that the device holds. */
  public Set<String> sync() {
    await()
        .atMost(LIMIT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> poll(0) instanceof Frame.Changes last && !last.more() && suspects.isEmpty());
    return Set.copyOf(held.keySet());
  }

  /** Syncs until the device holds exactly these keys. */
  public void awaitKeys(String... keys) {
    await().atMost(LIMIT).pollInSameThread().until(() -> sync().equals(Set.of(keys)));
  }

  /** Returns a write on top of the state that is held; its JSON has single quotes. */
  public WriteItem item(String type, String id, String command) {
    EntityState state = held.get(type + '|' + id);
    return new WriteItem(
        new WriteName("r", ++number),
        type,
        id,
        Json.read(command.replace('\'', '"').getBytes(UTF_8)),
        state == null ? "" : state.seen(),
        List.of(),
        System.currentTimeMillis(),
        WriteItem.Corrected.STEADY,
        1,
        0,
        "");
  }

  public WriteItem patch(String type, String id, String fields) {
    return item(type, id, "{'command':'patch','fields':{" + fields + "}}");
  }

  /** Returns writes as the parts of one batch. */
  public static WriteItem[] batch(WriteItem... items) {
    return IntStream.range(0, items.length)
        .mapToObj(
            i -> items[i].withCommand(new BatchPart(i, items.length, items[i].command()).wrapper()))
        .toArray(WriteItem[]::new);
  }

  public List<Verdict> send(WriteItem... items) throws Exception {
    Frame answer = ask(new Frame.Write(++number, Long.MAX_VALUE, List.of(items), token));
    assertThat(answer).isInstanceOf(Frame.Verdicts.class);
    return ((Frame.Verdicts) answer).items();
  }

  /** Sends writes until none has to wait. */
  public List<Verdict> write(WriteItem... items) {
    return await()
        .atMost(LIMIT)
        .pollInSameThread()
        .until(
            () -> send(items), all -> all.stream().noneMatch(one -> one.is() == Verdict.Is.WAIT));
  }
}
