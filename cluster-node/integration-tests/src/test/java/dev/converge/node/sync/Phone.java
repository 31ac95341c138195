package dev.converge.node.sync;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Checksum;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A device that says what a test has it say, over HTTP. */
public final class Phone {
  final String name;
  private final List<Filter> want;

  /** The session at each gateway. */
  private final Map<Endpoint, String> sessions = new HashMap<>();

  private long batch;
  private long number;

  public Phone(String name, Filter... want) {
    this.name = name;
    this.want = List.of(want);
  }

  /** Posts a raw message, with or without a session. */
  static HttpResponse<byte[]> post(Endpoint at, @Nullable String session, byte[] message)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + at + "/v1/sync"))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofByteArray(message));
    if (session != null) {
      request.header("X-Session-Id", session);
    }
    return HTTP.send(request.build(), BodyHandlers.ofByteArray());
  }

  List<Frame> say(Endpoint at, Frame... frames) throws Exception {
    HttpResponse<byte[]> answer = post(at, sessions.get(at), FrameCodec.write(List.of(frames)));
    if (answer.statusCode() != 200) {
      throw new IllegalStateException(answer.statusCode() + new String(answer.body(), UTF_8));
    }
    return FrameCodec.read(answer.body(), Limits.DEFAULT);
  }

  public Frame.Hello hello(int lowest, int highest) {
    return new Frame.Hello(
        lowest, highest, name, "run", "test", Map.of(), want, new TreeSet<>(), 0, 0, 0, 0);
  }

  Frame.Welcome connect(Endpoint at) throws Exception {
    return (Frame.Welcome) connect(at, hello(1, 1));
  }

  /** Returns the answer to a hello, and keeps the session if that is a welcome. */
  public Frame connect(Endpoint at, Frame.Hello hello) throws Exception {
    Frame answer = say(at, hello).get(0);
    if (answer instanceof Frame.Welcome welcome) {
      sessions.put(at, welcome.sync());
    }
    return answer;
  }

  /** Uses the session of one gateway at another, as behind a load balancer. */
  void share(Endpoint from, Endpoint to) {
    sessions.put(to, sessions.get(from));
  }

  public static Frame.@Nullable Verdicts verdicts(List<Frame> answer) {
    return (Frame.Verdicts)
        answer.stream().filter(frame -> frame instanceof Frame.Verdicts).findFirst().orElse(null);
  }

  /** Returns a write that was never sent, made from {@code seen} and on top of others. */
  public WriteItem item(String type, String id, String command, String seen, WriteItem... own) {
    JsonNode json = Json.read(command.replace('\'', '"').getBytes(UTF_8));
    return new WriteItem(
        new WriteName("run", ++number),
        type,
        id,
        json,
        seen,
        Stream.of(own).map(WriteItem::name).toList(),
        System.currentTimeMillis(),
        WriteItem.Corrected.STEADY,
        1,
        0,
        Checksum.of(type, id, json));
  }

  /** Returns the write marked as sent before without an answer. */
  public static WriteItem tried(WriteItem item, long until) {
    return new WriteItem(
        item.name(),
        item.type(),
        item.id(),
        item.command(),
        item.seen(),
        item.own(),
        item.at(),
        item.how(),
        item.schema(),
        until,
        item.sum());
  }

  public Frame.Write frame(long until, WriteItem... items) {
    return new Frame.Write(++batch, until, List.of(items));
  }

  public List<Verdict> write(Endpoint at, WriteItem... items) throws Exception {
    return write(at, System.currentTimeMillis() + 15_000, items);
  }

  /** Sends the writes again, as a device would, while a busy node responds that they must wait. */
  List<Verdict> writeUntilDecided(Endpoint at, WriteItem... items) {
    return Waits.await("a decision on each write")
        .until(
            () -> write(at, items),
            all ->
                all.size() == items.length
                    && all.stream().noneMatch(it -> it.is() == Verdict.Is.WAIT));
  }

  List<Verdict> write(Endpoint at, long until, WriteItem... items) throws Exception {
    if (!sessions.containsKey(at)) {
      connect(at);
    }
    Frame.Verdicts verdicts = verdicts(say(at, frame(until, items)));
    return verdicts == null ? List.of() : verdicts.items();
  }

  /** Fetches the node's metrics. */
  static String metrics(Endpoint at) throws Exception {
    return Requests.text(at, "GET", "/metrics", "").body();
  }

  /** Fetches the changes since a checkpoint. */
  public Frame.Changes changes(Endpoint at, @Nullable String from, long delay, Filter... behind)
      throws Exception {
    if (!sessions.containsKey(at)) {
      connect(at);
    }
    List<Frame> answer = new ArrayList<>(say(at, new Frame.Got(7, from, List.of(behind), delay)));
    return (Frame.Changes) answer.get(answer.size() - 1);
  }
}
