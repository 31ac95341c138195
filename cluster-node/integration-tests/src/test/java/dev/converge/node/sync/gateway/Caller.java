package dev.converge.node.sync.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A device that sends the frames of a test to a gateway, and keeps its session and history. */
final class Caller {
  Principal who = Principal.anybody(Role.WRITE);
  Set<String> can = Capabilities.DEVICE;
  @Nullable String session;
  @Nullable String history;

  private final Supplier<Gateway> gateway;
  private long batch;

  Caller(Supplier<Gateway> gateway) {
    this.gateway = gateway;
  }

  /** Returns the capabilities of a device with one option. */
  static Set<String> deviceWith(String option) {
    Set<String> can = new HashSet<>(Capabilities.DEVICE);
    can.add(option);
    return can;
  }

  static Principal user(String name, Role role, String... types) {
    return new Principal(name, role, new Scopes(List.of(), List.of(types)), Optional.empty());
  }

  CompletableFuture<List<Frame>> send(Frame... frames) {
    return gateway
        .get()
        .respond(Optional.ofNullable(session), who, FrameCodec.write(List.of(frames)))
        .thenApply(bytes -> noted(FrameCodec.read(bytes, Limits.DEFAULT)))
        .toCompletableFuture();
  }

  private List<Frame> noted(List<Frame> answer) {
    for (Frame frame : answer) {
      if (frame instanceof Frame.Welcome welcome) {
        session = welcome.sync();
      } else if (frame instanceof Frame.Mark mark) {
        history = mark.history();
      }
    }
    return answer;
  }

  /** Returns the last frame of the answer. */
  Frame ask(Frame frame) {
    List<Frame> answer = send(frame).orTimeout(30, TimeUnit.SECONDS).join();
    return answer.get(answer.size() - 1);
  }

  Frame.Hello helloFrame(Filter... want) {
    return new Frame.Hello(
        1, 1, "phone", "r", "", Map.of(), List.of(want), new TreeSet<>(), 0, 0, 0, 0, can, history);
  }

  Frame hello(Filter... want) {
    return ask(helloFrame(want));
  }

  Frame.Changes changes(@Nullable String from, Filter... behind) {
    return (Frame.Changes) ask(new Frame.Got(1, from, List.of(behind), 0));
  }

  static WriteItem item(long number, String id, String seen, long tried, long... own) {
    JsonNode command = Json.object().put("command", "add").put("tag", "tag-" + number);
    return new WriteItem(
        new WriteName("r", number),
        "tags",
        id,
        command,
        seen,
        LongStream.of(own).mapToObj(one -> new WriteName("r", one)).toList(),
        0,
        WriteItem.Corrected.STEADY,
        1,
        tried,
        "");
  }

  Frame.Write batch(WriteItem... items) {
    return new Frame.Write(++batch, Long.MAX_VALUE, List.of(items));
  }

  List<Verdict> write(WriteItem... items) {
    return ((Frame.Verdicts) ask(batch(items))).items();
  }
}
