package dev.converge.edge.client;

import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A gateway that says of each write what a test wants. */
final class ScriptedGateway implements Transport {
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final Function<WriteItem, Verdict> verdicts;
  volatile boolean isThere = true;
  volatile List<WriteName> safe = List.of();
  volatile @Nullable EntityState answer;
  volatile boolean isSilent;
  volatile List<EntityState> states = List.of();
  volatile Map<String, Frame.Versions> types = Map.of();
  volatile Set<String> can = Capabilities.GATEWAY;
  volatile Limits limits = Limits.DEFAULT;
  volatile @Nullable String refusal;

  /** The response to the next request for states, after which the gateway is unreachable. */
  volatile Frame.@Nullable Reset reset;

  /** Whether a document that is requested by id and is not in {@link #states} comes as absent. */
  volatile boolean sendsUnwritten;

  final AtomicInteger connections = new AtomicInteger();
  private volatile @Nullable Listener listener;
  final List<WriteItem> taken = new ArrayList<>();

  ScriptedGateway(Function<WriteItem, Verdict> verdicts) {
    this.verdicts = verdicts;
  }

  static ScriptedGateway unreachable() {
    ScriptedGateway gateway = new ScriptedGateway(item -> Verdict.none(item.name()));
    gateway.isThere = false;
    return gateway;
  }

  @Override
  public void open(long link, long gateway, Listener whom) {
    listener = whom;
    connections.incrementAndGet();
    thread.execute(() -> {
      String code = refusal;
      if (code != null) {
        whom.refused(link, code, "the token has expired", 0);
      } else if (isThere) {
        whom.opened(link);
      } else {
        whom.lost(link, "no route", 0);
      }
    });
  }

  @Override
  public void send(long link, List<Frame> message) {
    thread.execute(() -> {
      List<Frame> answers = new ArrayList<>();
      message.forEach(frame -> answer(frame, answers));
      if (listener != null && !isSilent && !answers.isEmpty()) {
        listener.received(link, answers);
      }
    });
  }

  private void answer(Frame frame, List<Frame> answers) {
    if (frame instanceof Frame.Hello hello) {
      answers.add(
          new Frame.Welcome(
              1, "node-1", "s", 1_000_000, types, hello.want(), limits, 1L << 40, can));
    } else if (frame instanceof Frame.Write write) {
      taken.addAll(write.items());
      List<Verdict> items = write.items().stream().map(verdicts).toList();
      answers.add(new Frame.Verdicts(write.batch(), items, List.of()));
    } else if (frame instanceof Frame.Got got && got.delay() == 0 && reset != null) {
      isThere = false;
      answers.add(reset);
    } else if (frame instanceof Frame.Got got && got.delay() == 0) {
      List<EntityState> items = new ArrayList<>(states);
      for (Filter filter : sendsUnwritten ? got.behind() : List.<Filter>of()) {
        filter.ids().stream()
            .filter(id -> states.stream().noneMatch(state -> state.id().equals(id)))
            .forEach(id -> items.add(NodeStates.absent(filter.type(), id)));
      }
      answers.add(new Frame.Verdicts(0, List.of(), safe));
      answers.add(new Frame.Changes(got.ask(), items, "AQA", 0, false));
    } else if (frame instanceof Frame.Read read) {
      EntityState state = answer;
      answers.add(
          new Frame.Answer(
              read.ask(),
              state,
              state == null ? Frame.Problem.of("overloaded", "2 of 3 do not answer") : null));
    }
  }

  @Override
  public void close(long link) {}

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
