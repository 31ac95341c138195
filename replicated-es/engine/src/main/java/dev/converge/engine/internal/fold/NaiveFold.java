package dev.converge.engine.internal.fold;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.conflict.Rival;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The specification of the fold, made to be read: sort, decide, apply. Everything faster is tested
 * against it. Costs O(n²).
 */
public final class NaiveFold<S, E> {
  private final EntityModel<S, E> model;
  private final ConflictResolver<S, E> resolver;
  private final Caller<S, E> user;
  private final List<Folded<E>> history = new ArrayList<>();
  private final Map<OriginId, Execution> requests = new HashMap<>();

  /** The event that each duplicate stands for. */
  private final Map<Dot, Dot> repeated = new HashMap<>();

  /** The events that are set aside. */
  private final Set<Dot> setAside = new HashSet<>();

  /** The conflicts of recovered commands with timers. */
  private final Map<Dot, Decision.Escalate<E>> missedFirings = new HashMap<>();

  /** The valid resolutions. */
  private final Set<Dot> settling = new HashSet<>();

  /** The calls of the handler that have led to the state. */
  private final List<Consumer<Lineage<S, E>>> effects = new ArrayList<>();

  private Lineage<S, E> state;

  private NaiveFold(EntityModel<S, E> model, FoldOptions options) {
    this.model = model;
    this.user = new Caller<>(model, options);
    this.resolver = user.resolver();
    this.state = user.startAt(model.emptyState());
  }

  /**
   * The result of folding a set of events.
   *
   * @param state the state after all of them
   * @param history the events in the order of the fold, with what became of them
   * @param conflicts those that wait for a person, in the order of the fold
   */
  public record Result<S, E>(S state, List<Folded<E>> history, List<Escalation> conflicts) {}

  /**
   * Folds a set of events.
   *
   * @param events in any order, each dot once, with everything that they depend on
   * @throws FoldException if the handler or the resolver throws for an event that cannot be set
   *     aside
   */
  public static <S, E> Result<S, E> fold(
      EntityModel<S, E> model, Collection<ReplicatedEvent<E>> events) {
    return fold(model, events, FoldOptions.DEFAULT);
  }

  /** Works like {@link #fold(EntityModel, Collection)}, with options. */
  public static <S, E> Result<S, E> fold(
      EntityModel<S, E> model, Collection<ReplicatedEvent<E>> events, FoldOptions options) {
    NaiveFold<S, E> fold = new NaiveFold<>(model, options);
    List<ReplicatedEvent<E>> sorted = listOf(events.stream().sorted(ReplicatedEvent.TOTAL_ORDER));
    for (int from = 0, end; from < sorted.size(); from = end) {
      end = model.commutes() ? from + 1 : Commands.end(sorted::get, from, sorted.size());
      fold.next(sorted.subList(from, end));
    }
    return new Result<>(fold.state.finish(), fold.history, fold.openConflicts());
  }

  /** Folds the events of one command, all of which take part or none. */
  private void next(List<ReplicatedEvent<E>> command) {
    int start = history.size();
    int applied = effects.size();
    boolean isComplete =
        model.commutes() || Commands.isComplete(command.get(0), command.get(command.size() - 1));
    FoldException misfit = null;
    for (ReplicatedEvent<E> written : command) {
      ReplicatedEvent<E> event = seeing(written);
      Decision<E> lost = written.fields().isLinearizable() ? lost(event) : null;
      Dot first = lost == null ? counted(written) : null;
      List<Rival<E>> rivals = first == null ? rivals(event) : List.of();
      List<Dot> concurrentWith = listOf(rivals.stream().map(Rival::dot));
      Decision<E> decision = Commands.incomplete();
      try {
        if (isComplete && misfit == null) {
          decision =
              lost != null
                  ? lost
                  : first == null ? decide(written, event, rivals) : duplicate(event, first);
          apply(written, event, decision, concurrentWith);
        }
      } catch (FoldException e) {
        SetAside.requireExplained(
            e,
            model,
            written,
            () -> !rivals.isEmpty() || EventContext.isConcurrent(model, written, history.size()));
        misfit = e;
      }
      history.add(new Folded<>(written, decision, concurrentWith, first, false));
    }
    if (misfit != null) {
      setAside(history.subList(start, history.size()), SetAside.after(misfit));
      // The handler may have modified the state before it threw.
      effects.subList(applied, effects.size()).clear();
      state = user.startAt(model.emptyState());
      effects.forEach(effect -> effect.accept(state));
    }
    Folded<E> first = history.get(start);
    if (MissedFirings.isChecked(first.event()) && first.duplicateOf() == null && isComplete) {
      Stream<CountedRequest> firings =
          requests.entrySet().stream()
              .filter(it -> MissedFirings.isFiring(it.getKey()))
              .map(it ->
                  new CountedRequest(it.getKey(), it.getValue().first(), it.getValue().time()));
      missedFirings.compute(
          first.dot(),
          (dot, none) ->
              MissedFirings.conflict(model, seeing(first.event()), first.decision(), firings));
    }
  }

  private void setAside(List<Folded<E>> command, Decision<E> decision) {
    for (Folded<E> one : command) {
      setAside.add(one.dot());
      settling.remove(one.dot());
    }
    command.replaceAll(
        one -> new Folded<>(one.event(), decision, List.of(), one.duplicateOf(), false));
  }

  private void apply(
      ReplicatedEvent<E> written,
      ReplicatedEvent<E> event,
      Decision<E> decision,
      List<Dot> rivals) {
    Optional<E> effect = decision.effectOf(event.payload());
    if (!effect.isPresent()) {
      return;
    }
    int position = history.size();
    UnaryOperator<Dot> counted =
        !model.commutes() && FoldRules.tellsCounted(event)
            ? named -> DuplicateEvents.counted(named, written.context(), repeated::get)
            : UnaryOperator.identity();
    Supplier<EventContext> context =
        () ->
            new EventContext(
                event,
                decision,
                counted,
                () -> rivals,
                () -> EventContext.isConcurrent(model, written, position));
    Consumer<Lineage<S, E>> call = lineage -> user.apply(lineage, effect.get(), context);
    call.accept(state);
    effects.add(call);
  }

  /**
   * Returns the event with its context extended by the originals of the duplicates that it has
   * seen.
   */
  private ReplicatedEvent<E> seeing(ReplicatedEvent<E> event) {
    CausalContext seen = event.context();
    if (!model.commutes() && FoldRules.seesRepeated(event)) {
      for (Map.Entry<Dot, Dot> one : repeated.entrySet()) {
        seen = event.context().contains(one.getKey()) ? seen.with(one.getValue()) : seen;
      }
    }
    return DuplicateEvents.seeing(event, seen);
  }

  private @Nullable Decision<E> lost(ReplicatedEvent<E> event) {
    user.requireOrdered(event);
    Optional<ReplicatedEvent<E>> missed =
        rivals(event).stream().map(Rival::event).min(ReplicatedEvent.TOTAL_ORDER);
    return Executions.lost(event, missed.map(ReplicatedEvent::dot).orElse(null));
  }

  /** Returns the event that counts for the request behind {@code event}, if that is another. */
  private @Nullable Dot counted(ReplicatedEvent<E> event) {
    OriginId origin = event.originId();
    if (origin == null) {
      return null;
    }
    Execution counts = requests.get(origin.request());
    if (counts == null
        || !OriginIndex.remembers(model.rememberRequestsMillis(), counts.time(), event.time())) {
      counts = new Execution(origin.execution(), event.dot(), event.time(), new HashMap<>());
      requests.put(origin.request(), counts);
    }
    Dot instead =
        origin.execution().equals(counts.name())
            ? counts.events().putIfAbsent(origin.number(), event.dot())
            : counts.first();
    if (instead != null && FoldRules.seesRepeated(event)) {
      repeated.put(event.dot(), counts.events().getOrDefault(origin.number(), counts.first()));
    }
    return instead;
  }

  /** The execution that counts for a request, with its events so far by their numbers. */
  private record Execution(
      String name, Dot first, HybridTimestamp time, Map<Integer, Dot> events) {}

  /** Returns the decision on an event whose request had come before. */
  static <E> Decision<E> duplicate(ReplicatedEvent<E> event, Dot first) {
    OriginId request = event.originId() == null ? null : event.originId().request();
    return Decision.discard("the request " + request + " already counts as " + first);
  }

  private Decision<E> decide(
      ReplicatedEvent<E> written, ReplicatedEvent<E> event, List<Rival<E>> rivals) {
    if (!model.commutes() && SetAside.followsRuling(written)) {
      return history.get(history.size() - written.fields().eventsBefore()).decision();
    }
    Resolution resolution = resolution(written);
    if (resolution != null) {
      Resolution about = DuplicateEvents.about(resolution, written, event, this::isOpen);
      Decision<E> onResolution =
          unlessSuperseded(
              Escalation.judge(event, about, escalation(about.conflict())),
              new PlainConflict<>(resolver, state.keep(), event, rivals));
      if (onResolution instanceof Decision.Apply) {
        settling.add(written.dot());
      }
      return SetAside.unlessDismissal(onResolution, event);
    }
    return rivals.isEmpty()
        ? SetAside.withoutConflict(event)
        : user.decide(event, () -> new PlainConflict<>(resolver, state.keep(), event, rivals));
  }

  /** Discards a recovered resolution that would replace a newer write; its conflict stays open. */
  static <E> Decision<E> unlessSuperseded(Decision<E> onResolution, Conflict<?, E> conflict) {
    if (!conflict.event().isRecovered() || !(onResolution instanceof Decision.Apply)) {
      return onResolution;
    }
    return conflict
        .among()
        .newerThan(conflict.event())
        .map(newer ->
            Decision.<E>discard("resolution: superseded by the newer write " + newer.dot()))
        .orElse(onResolution);
  }

  private List<Rival<E>> rivals(ReplicatedEvent<E> event) {
    List<Rival<E>> rivals = new ArrayList<>();
    if (model.commutes()) {
      return rivals;
    }
    SortedSet<String> keys = user.keys(event);
    for (Folded<E> other : history) {
      boolean counts =
          other.duplicateOf() == null
              && Executions.counts(other.event(), other.decision(), resolver.seesDiscarded());
      if (counts && event.concurrentWith(other.event())) {
        SortedSet<String> shared = new TreeSet<>(keys);
        shared.retainAll(user.keys(other.event()));
        if (!shared.isEmpty()) {
          rivals.add(new Rival<>(other.event(), other.decision(), shared));
        }
      }
    }
    rivals.sort(Comparator.comparing(Rival::dot));
    return rivals;
  }

  private @Nullable Resolution resolution(ReplicatedEvent<E> event) {
    Resolution said = model.commutes() ? null : user.resolution(event);
    return said == null || !FoldRules.seesRepeated(event)
        ? said
        : DuplicateEvents.renamed(said, event.context(), repeated::get);
  }

  /** Returns the conflict with this id as it stands after all that is folded so far, or null. */
  private @Nullable Escalation escalation(Dot id) {
    for (Folded<E> conflict : history) {
      Decision.Escalate<E> missed = conflict.dot().equals(id) ? missedFirings.get(id) : null;
      if (missed != null) {
        return Escalation.of(id, missed, Commands.rest(conflict.event()), decisionsOn(id));
      }
      if (conflict.dot().equals(id) && conflict.decision() instanceof Decision.Escalate<E> why) {
        if (!setAside.contains(id)) {
          return Escalation.of(id, why, conflict.concurrentWith(), decisionsOn(id));
        } else if (conflict.event().fields().eventsBefore() == 0) {
          return Escalation.of(id, why, Commands.rest(conflict.event()), decisionsOn(id));
        }
      }
    }
    return null;
  }

  private boolean isOpen(Dot id) {
    Escalation escalation = escalation(id);
    return escalation != null && escalation.isOpen();
  }

  private List<Escalation.Standing> decisionsOn(Dot conflict) {
    List<Escalation.Standing> standing = new ArrayList<>();
    for (Folded<E> other : history) {
      Resolution resolution = resolution(other.event());
      if (resolution != null
          && resolution.sides().contains(conflict)
          && seeing(other.event()).context().contains(conflict)
          && settling.contains(other.dot())) {
        standing.add(new Escalation.Standing(seeing(other.event()), resolution));
      }
    }
    return standing;
  }

  private List<Escalation> openConflicts() {
    List<Escalation> open = new ArrayList<>();
    for (Folded<E> folded : history) {
      Escalation escalation = escalation(folded.dot());
      if (escalation != null && escalation.isOpen()) {
        open.add(escalation);
      }
    }
    return open;
  }
}
