package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.EventFields.Ruling;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.engine.internal.fold.FoldRules;
import dev.converge.entity.internal.types.ConfiguredEntity;
import dev.converge.entity.internal.types.DeltaEntity;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.StaleContextException;
import dev.converge.replica.entity.memory.RefoldNeededException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides an entity's commands without creating their events: checks the request and the caller,
 * calls the handler, and encodes its events. Single-threaded, without I/O.
 */
public final class CommandDecider<C, E, S> {
  private final LiveEntity<C, E, S> live;
  private final StaleContexts<C, E, S> staleContexts;

  /** A person's decision on a conflict. */
  private record Manual<C>(Dot conflict, Choice<C> choice) {}

  CommandDecider(LiveEntity<C, E, S> live) {
    this.live = live;
    this.staleContexts = new StaleContexts<>(live);
  }

  /**
   * Decides a command.
   *
   * @throws CommandRefusedException if the entity or the guard refuses
   * @throws StaleContextException if its context lacks events below the floor
   * @throws UserCodeException if its events cannot be encoded or decoded
   * @throws RefoldNeededException if its context needs what has left memory
   */
  PreparedCommand<S, E> decide(C command, CommandRequest request) {
    return decideExactly(command, null, request);
  }

  /** Works like {@link #decide}, for a person's decision on a conflict. */
  PreparedCommand<S, E> decideConflict(Dot conflict, Choice<C> choice, CommandRequest request) {
    return decideExactly(null, new Manual<>(conflict, choice), request);
  }

  /** See {@link StaleContexts#markStale}. */
  public boolean markStale(CommandRequest request) {
    return staleContexts.markStale(request);
  }

  /**
   * Decides either a command or a conflict. A refusal may depend on omitted conflicting events,
   * too.
   */
  private PreparedCommand<S, E> decideExactly(
      @Nullable C command, @Nullable Manual<C> onConflict, CommandRequest request) {
    try {
      requireWritable(request);
      OriginId name = RequestChecks.storedName(live, request);
      List<Dot> earlier = name == null ? List.of() : RequestChecks.duplicated(live, name, request);
      return earlier.isEmpty()
          ? decideNew(command, onConflict, name, request)
          : new PreparedCommand.Unchanged<>(earlier, null);
    } catch (RuntimeException e) {
      live.requireExact();
      throw e;
    }
  }

  private void requireWritable(CommandRequest request) {
    if (live.memory().parked().hasOf(live.self())) {
      throw new EntityUnavailableException(
          "this node wrote events of "
              + live.kind().type().key(live.id())
              + " with newer code than it now runs; upgrade this node",
          null);
    }
    if (request.attempt() != null) {
      EntityResponses.requireReadable(live);
    } else if (live.kind().type().isLinearizable()) {
      throw new CommandRefusedException(
          "the commands of entity type '%s' cannot be part of a batch; send each on its own"
              .formatted(live.kind().type().name()));
    }
  }

  @SuppressWarnings("NullAway") // a caller's null command is for the entity to judge
  private PreparedCommand<S, E> decideNew(
      @Nullable C command,
      @Nullable Manual<C> onConflict,
      @Nullable OriginId name,
      CommandRequest request) {
    CommandGuard.Check<S> check = AccessChecks.admit(live, request);
    if (check != null) {
      check.deciding(command);
    }
    RequestChecks.requirePrecondition(live, request);
    AuthorView<S, E> author =
        request.seen() == null
            ? null
            : new AuthorView<>(live.memory(), request.seen(), request.own(), request.floor());
    AuthorView.Context context =
        author == null ? AuthorView.Context.ALL : staleContexts.contextOf(command, author, request);
    RequestAuthor<S> by = null;
    Restoration<S> restoration = Restoration.in(command);
    Effect<E> effect;
    UnaryOperator<EventFields> marks = UnaryOperator.identity();
    try {
      if (restoration != null) {
        effect = restoration.decide(live.entity(), live.kind().copy(live.state()));
      } else if (author != null && context.isStale()) {
        by = staleContexts.authorOf(request);
        effect = staleContexts.decide(command, author, by);
      } else if (onConflict != null) {
        OpenConflict<E> open = open(onConflict);
        boolean isWithTimer = open.escalation().isWithTimer();
        if (isWithTimer || open.escalation().isSetAside()) {
          ReplicatedEvent<E> event = open.sides().get(0).event();
          Ruling ruling =
              isWithTimer ? dismissal(onConflict) : ruling(onConflict, event.fields().ruling());
          marks =
              it ->
                  (isWithTimer ? it.checkedAgainstTimers() : it)
                      .withRevision(event.fields().revision())
                      .withRuling(ruling);
          effect =
              new Effect.Persist<>(open.sides().stream().map(it -> it.event().payload()).toList());
        } else {
          effect =
              live.entity().onDecision(live.kind().copy(live.state()), open, onConflict.choice());
        }
      } else {
        by = authorOf(request, author, context.seen(), check);
        effect = live.onCommand(command, by);
      }
    } catch (IllegalArgumentException e) {
      throw new CommandRefusedException(String.valueOf(e.getMessage()));
    }
    live.requireExact();
    if (effect instanceof Effect.Refuse<E> refusal) {
      throw new CommandRefusedException(refusal.code(), refusal.reason());
    }
    CausalContext stored =
        context.isCostly() && live.entity() instanceof DeltaEntity ? null : context.seen();
    PreparedEvents<E> events =
        effect instanceof Effect.Persist<E> persist
            ? PreparedEvents.of(
                live,
                persist.events(),
                name,
                marks.apply(fields(command, request)),
                stored,
                request.notAfter())
            : null;
    if (events != null && events.payloads().size() > 1) {
      events = asOne(events);
    }
    if (restoration != null && !restoration.isNeedless(live.state())) {
      restoration.requireReached(
          events == null ? live.state() : events.preview(live), live.kind().type().name());
    }
    if (check != null) {
      AccessChecks.checkEffect(live, check, events);
    }
    if (events != null && stored != null) {
      events.requireTail(live);
    }
    Consumer<S> sideEffects = by == null ? null : by.sideEffects();
    return events == null
        ? new PreparedCommand.Unchanged<>(List.of(), sideEffects)
        : new PreparedCommand.Persist<>(
            request, events, author, context.seen(), stored == null ? null : check, sideEffects);
  }

  /** Marks the events of a command if the fold could otherwise apply only some of them. */
  private PreparedEvents<E> asOne(PreparedEvents<E> events) {
    Ruling ruling = events.fields().ruling();
    if (ruling != null) {
      PreparedEvents<E> copies = events.together(live);
      if (!copies.isTogether()) {
        throw new CommandRefusedException(
            "the events of %s cannot be copied as one command; they are too large. Send the change again as several commands"
                .formatted(ruling.event()));
      }
      return copies;
    }
    if (events.fields().isLinearizable()) {
      return events.indivisible();
    }
    return live.maySetAside() ? events.together(live) : events;
  }

  private RequestAuthor<S> authorOf(
      CommandRequest request,
      @Nullable AuthorView<S, E> author,
      @Nullable CausalContext seen,
      CommandGuard.@Nullable Check<S> check) {
    return new RequestAuthor<>(live, request) {
      @Override
      public S state() {
        S state = live.kind().copy(stateSeenBy(author, seen));
        return check == null ? state : check.disclosed(state);
      }
    };
  }

  private S stateSeenBy(@Nullable AuthorView<S, E> author, @Nullable CausalContext seen) {
    if (author == null || seen == null) {
      return live.state();
    }
    return seen.isEmpty() ? live.kind().model().emptyState() : author.state(seen);
  }

  private OpenConflict<E> open(Manual<C> manual) {
    Dot conflict = manual.conflict();
    OpenConflict<E> open =
        live.conflicts().stream()
            .filter(one -> one.escalation().id().equals(conflict))
            .findFirst()
            .orElseThrow(() ->
                new CommandRefusedException(
                    "conflict-not-open", "open conflict " + conflict + " not found"));
    if (manual.choice() instanceof Choice.Side<C> side
        && !open.escalation().sides().contains(side.side())) {
      throw new CommandRefusedException(
          side.side()
              + " is not a side of the conflict; the sides are "
              + open.escalation().sides());
    }
    return open;
  }

  /**
   * Turns a decision on a command that was set aside into the mark for the copies of its events.
   */
  private Ruling ruling(Manual<C> manual, @Nullable Ruling earlier) {
    if (manual.choice() instanceof Choice.Instead) {
      throw new CommandRefusedException(
          "event %s was set aside, so it can only be applied or dismissed; keep the state as it is, and then send the command"
              .formatted(manual.conflict()));
    }
    // Such a decision has left its own conflict open, so the command could be applied through both.
    if (earlier != null && manual.choice() instanceof Choice.Side) {
      throw new CommandRefusedException(
          "conflict %s is an earlier decision that did not fit; dismiss it, and decide conflict %s again"
              .formatted(manual.conflict(), earlier.event()));
    }
    return new Ruling(manual.conflict(), manual.choice() instanceof Choice.Side);
  }

  private Ruling dismissal(Manual<C> manual) {
    if (!(manual.choice() instanceof Choice.AsItIs)) {
      throw new CommandRefusedException(
          "event %s was recovered after a timer had fired, and neither can be undone; send commands that compensate, and then keep the state as it is"
              .formatted(manual.conflict()));
    }
    return new Ruling(manual.conflict(), false);
  }

  /** Returns the event fields for a request. */
  private EventFields fields(@Nullable C command, CommandRequest request) {
    EventFields fields =
        EventFields.of(FoldRules.NEWEST, request.commandHash())
            .withRevision(live.kind().type().revision());
    if (live.entity() instanceof ConfiguredEntity configured) {
      fields =
          fields.withSettings(
              command == null ? configured.settings() : configured.settings(command));
    }
    fields = request.attempt() != null ? fields.linearizable() : fields;
    fields = fields.attributed(request.attribution());
    return request.author() == null ? fields : fields.by(request.author());
  }
}
