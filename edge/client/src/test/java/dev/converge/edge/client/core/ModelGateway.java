package dev.converge.edge.client.core;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Digest;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.engine.event.OriginId;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The least gateway that holds to {@code edge/protocol/PROTOCOL.md}. It refuses a picky command
 * where an odd number of writes is there, so that gateways disagree on that.
 */
final class ModelGateway {
  private static final long REMEMBER = 30L * 86_400_000;

  private record Open(
      String device,
      List<Filter> want,
      @Nullable EntityName denied,
      Set<WriteName> unsafe,
      Map<Long, Frame> decided) {}

  final ModelNode node;
  private final ModelCluster cluster;
  private final List<ModelNode> all;
  private final Set<Fault> faults;
  private final Map<String, Open> sessions = new HashMap<>();

  ModelGateway(ModelNode node, ModelCluster cluster, Set<Fault> faults) {
    this.node = node;
    this.cluster = cluster;
    this.all = cluster.nodes;
    this.faults = faults;
  }

  /** The process ends; what it has stored is there when it starts again. */
  void restart() {
    sessions.clear();
  }

  List<Frame> take(String session, List<Frame> message, long now) {
    Frame frame = message.get(0);
    Open open = sessions.get(session);
    if (frame instanceof Frame.Hello hello && !cluster.endedSessions.contains(session)) {
      return List.of(hello(session, hello, now));
    }
    if (open == null) {
      return List.of(Frame.Problem.of(Frame.Problem.HELLO_FIRST, "who are you?"));
    }
    List<Frame> answer = new ArrayList<>();
    answer.add(
        new Frame.Mark(cluster.history(), frame instanceof Frame.Write ? node.time(now) : 0));
    if (frame instanceof Frame.Write write) {
      if (write.items().stream().anyMatch(item -> kind(item).equals("poison"))) {
        return List.of(Frame.Problem.of(Frame.Problem.BAD_FRAME, "not JSON"));
      }
      Frame before = open.decided().get(write.batch());
      boolean isNew = before == null || faults.contains(Fault.GATEWAY_DECIDES_TWICE);
      Frame verdicts = isNew ? write(open, write, now) : before;
      open.decided().put(write.batch(), verdicts);
      answer.add(verdicts);
    } else if (frame instanceof Frame.Got got) {
      if (contradicts(open, got)) {
        return List.of(new Frame.Reset(cluster.history(), null, false));
      }
      answer.add(new Frame.Verdicts(0, List.of(), safe(open)));
      answer.add(changes(open, got, now));
    }
    return answer;
  }

  private static String kind(WriteItem item) {
    return item.command().get("command").asText();
  }

  private Frame hello(String session, Frame.Hello hello, long now) {
    Frame.Reset reset = cluster.reset(hello.history());
    if (reset != null && !faults.contains(Fault.GATEWAY_HIDES_RESTORES)) {
      return reset;
    }
    // A repeated hello has the token of the first.
    Open earlier = sessions.get(session);
    EntityName denied = earlier != null ? earlier.denied() : cluster.denied.get(hello.device());
    List<Filter> granted = new ArrayList<>();
    List<Filter> refused = new ArrayList<>();
    for (Filter filter : hello.want()) {
      for (String id : filter.ids()) {
        boolean isDenied = new EntityName(filter.type(), id).equals(denied);
        (isDenied ? refused : granted).add(Filter.of(filter.type(), id));
      }
    }
    sessions.put(
        session, new Open(hello.device(), granted, denied, new HashSet<>(), new HashMap<>()));
    return new Frame.Welcome(
        1,
        node.id.name(),
        session,
        node.time(now),
        Map.of("note", new Frame.Versions(1, cluster.typeVersion)),
        granted,
        Limits.DEFAULT,
        REMEMBER,
        Capabilities.GATEWAY,
        refused,
        null);
  }

  /** Compares a digest. One that differs although no state was left out is the device's mistake. */
  private boolean contradicts(Open open, Frame.Got got) {
    Digest theirs = got.digest();
    if (theirs == null
        || got.from() == null
        || !cluster.isLevel()
        || faults.contains(Fault.GATEWAY_IGNORES_DIGESTS)) {
      return false;
    }
    Digest own = new Digest(theirs.part(), theirs.parts(), 0);
    for (Filter filter : open.want()) {
      EntityName name = new EntityName(filter.type(), filter.ids().first());
      if (!SessionToken.parse(got.from()).covers(node.token(name))) {
        return false;
      }
      EntityState state = state(name);
      own = own.with(state.type(), state.id(), state.seen(), state.time());
    }
    if (!own.equals(theirs) && !cluster.hasOmitted) {
      throw new AssertionError(open.device() + " sends a wrong digest");
    }
    return !own.equals(theirs);
  }

  private Frame write(Open open, Frame.Write write, long now) {
    List<Verdict> verdicts = new ArrayList<>();
    Set<WriteName> without = new HashSet<>();
    for (WriteItem item : write.items()) {
      Verdict verdict = decide(open, write, item, without, now);
      if (verdict.is() == Verdict.Is.NONE || verdict.is() == Verdict.Is.REFUSED) {
        without.add(item.name());
      } else if (verdict.is() == Verdict.Is.APPLIED) {
        open.unsafe().add(item.name());
      }
      verdicts.add(verdict);
    }
    return new Frame.Verdicts(write.batch(), verdicts, safe(open));
  }

  private Verdict decide(
      Open open, Frame.Write write, WriteItem item, Set<WriteName> without, long now) {
    EntityName entity = new EntityName(item.type(), item.id());
    OriginId request = new OriginId(item.name().request(open.device()));
    Optional<Dot> there = node.replica(entity).find(request);
    if (there.isPresent()) {
      return Verdict.applied(item.name(), node.place(entity, there.get()).text());
    }
    String command = kind(item);
    if (entity.equals(open.denied())) {
      return refusal(item, Frame.Problem.NOT_ALLOWED, now);
    }
    if (command.equals("nothing")) {
      return Verdict.none(item.name());
    }
    SessionToken seen =
        item.seen().isEmpty() ? SessionToken.EMPTY : SessionToken.parse(item.seen());
    if (!node.vector().covers(seen.positions())) {
      return Verdict.waits(item.name(), "its causes are not here", 2_000);
    }
    CausalContext context = node.context(entity, seen);
    Map<String, Long> highest = new HashMap<>();
    for (WriteName own : write.own(item)) {
      if (!without.contains(own)) {
        Optional<Dot> dot = node.replica(entity).find(new OriginId(own.request(open.device())));
        if (dot.isEmpty()) {
          return Verdict.again(item.name(), "own", own + " is not here", 0);
        }
        context = context.with(dot.get());
        highest.merge(own.run(), own.number(), Math::max);
      }
    }
    for (Map.Entry<String, Long> run : highest.entrySet()) {
      String prefix = WriteName.MARK + open.device() + "." + run.getKey() + ".";
      for (long lower = 1; lower < run.getValue(); lower++) {
        Optional<Dot> implied = node.replica(entity).find(new OriginId(prefix + lower));
        context = implied.map(context::with).orElse(context);
      }
    }
    if (node.next(now) > write.until() && !faults.contains(Fault.GATEWAY_TAKES_LATE_BATCHES)) {
      return Verdict.again(item.name(), Frame.Problem.LATE_BATCH, "too late", 0);
    }
    if (command.equals("picky") && node.replica(entity).state().size() % 2 == 1) {
      return refusal(item, "command", now);
    }
    Dot dot = node.mint(entity, item.command().get("tag").asText(), request, context, now).dot();
    return Verdict.applied(item.name(), node.place(entity, dot).text());
  }

  private Verdict refusal(WriteItem item, String rule, long now) {
    return item.tried() > 0
            && node.finalTo(all, now) < item.tried()
            && !faults.contains(Fault.GATEWAY_REFUSES_WHAT_OTHERS_MAY_HAVE)
        ? Verdict.waits(item.name(), "another gateway may have taken it", 1_000)
        : Verdict.refused(item.name(), rule, "no");
  }

  private List<WriteName> safe(Open open) {
    List<WriteName> safe = new ArrayList<>();
    for (WriteName name : open.unsafe()) {
      OriginId request = new OriginId(name.request(open.device()));
      long holders = all.stream().filter(each -> each.has(request)).count();
      if (holders > all.size() / 2) {
        safe.add(name);
      }
    }
    open.unsafe().removeAll(safe);
    return safe;
  }

  private Frame changes(Open open, Frame.Got got, long now) {
    SessionToken from = got.from() == null ? SessionToken.EMPTY : SessionToken.parse(got.from());
    List<EntityState> states = new ArrayList<>();
    for (Filter filter : open.want()) {
      for (String id : filter.ids()) {
        EntityName name = new EntityName(filter.type(), id);
        boolean isBehind = got.behind().stream().anyMatch(f -> f.has(name.type(), id));
        if (!isBehind && !from.covers(node.token(name)) && cluster.omitsNextState) {
          cluster.omitsNextState = false;
          cluster.hasOmitted = true;
        } else if (isBehind || !from.covers(node.token(name))) {
          states.add(state(name));
        }
      }
    }
    return new Frame.Changes(
        got.ask(), states, SessionToken.of(node.vector()).text(), node.finalTo(all, now), false);
  }

  private EntityState state(EntityName name) {
    ArrayNode tags = JsonNodeFactory.instance.arrayNode();
    node.replica(name).state().forEach(tags::add);
    return new EntityState(
        name.type(),
        name.id(),
        node.token(name).text(),
        node.replica(name).latestTime().millis(),
        tags,
        cluster.typeVersion,
        null,
        null);
  }
}
