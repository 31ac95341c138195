package dev.converge.node.sync.partition;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Decision;
import dev.converge.edge.protocol.internal.Loss;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.entity.HostedType;
import dev.converge.node.history.ConflictFormat;
import dev.converge.node.json.BadInputException;
import dev.converge.node.recording.DeviceCommands;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.security.access.InvalidDocumentException;
import dev.converge.node.security.access.User;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandTooLateException;
import dev.converge.pekko.EarlierRequestMissingException;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryGivenUpException;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.RefusalCodes;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.StaleContextException;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Submits a device's write to its entity, and converts the outcome into a verdict. Thread-safe. */
public final class EntityCommands implements Commands {
  private static final Logger LOG = Loggers.of(EntityCommands.class);

  /** The rule of a refusal by the type's command handler. */
  public static final String COMMAND = "command";

  /** The rule of a refusal because the type's code threw on this write. */
  public static final String CODE_FAILED = "code-failed";

  /** No event has this dot. */
  private static final Dot NO_EVENT = Dot.of(ReplicaId.of("_"), Long.MAX_VALUE);

  private static final long SOON = 1_000;

  /** The delay before a device asks again; the wait is short while all nodes are linked. */
  private static final long PEERS_PAUSE = 500;

  private static final String LACKS_CONTEXT =
      "the history that the device has seen was not replicated to this node; waiting for a node that has it";
  private static final String LOST = "a concurrent write discarded or changed this one";

  private final GatewayNode node;
  private final ConflictFormat conflicts;

  public EntityCommands(GatewayNode node, ConflictFormat conflicts) {
    this.node = node;
    this.conflicts = conflicts;
  }

  @Override
  public <C, E, S> Command parse(HostedType<C, E, S> type, WriteItem item, @Nullable User user) {
    BiFunction<EntityRef<C, E, S>, RunOptions, CompletionStage<EntityAnswer<S>>> write;
    // An entity evaluates a precondition only for a write that it has not stored before.
    AtomicBoolean isNew = new AtomicBoolean();
    if (Decision.is(item.command())) {
      Dot conflict = conflicts.event(Decision.conflict(item.command()));
      write =
          (ref, options) ->
              visibleConflicts(ref, item, user)
                  .thenCompose(open ->
                      ref.decide(conflict, choice(type, item.command(), open, conflict), options));
    } else {
      C command = DeviceCommands.parse(type, item);
      Predicate<EntityAnswer<S>> noteAsNew =
          _ -> {
            isNew.set(true);
            return true;
          };
      write =
          (ref, options) ->
              user == null ? ref.run(command, options) : ref.runIf(noteAsNew, command, options);
    }
    return options -> {
      HostedPartition partition = node.hosting(item.id()).orElse(null);
      if (partition == null) {
        return completedFuture(Optional.of(unavailable(item)));
      }
      SessionToken seen = options.seen();
      if (seen != null && partition.awaitsTail(seen.positions())) {
        return completedFuture(Optional.of(awaitsHistory(item)));
      }
      EntityRef<C, E, S> entity = partition.entity(type.type(), item.id());
      long finalTo = partition.completeTo();
      isNew.set(false);
      RunOptions timed = DeviceCommands.timed(options, item);
      return node.rules()
          .guardOffline(type, item.id(), user, partition::entity, ref -> write.apply(ref, timed))
          .thenCompose(response ->
              user == null || isNew.get()
                  ? completedFuture(response)
                  : ifVisible(partition, item, user, options, response))
          .thenCompose(response -> verdict(type.type(), entity, item, user, response))
          .thenApply(Optional::of)
          .exceptionally(error ->
              Failures.cause(error) instanceof EarlierRequestMissingException
                  ? Optional.empty()
                  : Optional.of(failed(partition, item, Failures.cause(error), finalTo)));
    };
  }

  @Override
  public CompletionStage<List<Optional<Verdict>>> runTogether(
      List<Part> parts, @Nullable User user) {
    WriteItem first = parts.get(0).item();
    return node.hosting(first.id())
        .map(partition -> new BatchAttempt(this, partition, parts, user).run(node.rules()))
        .orElseGet(() ->
            completedFuture(
                parts.stream().map(it -> Optional.of(unavailable(it.item()))).toList()));
  }

  /** Returns the verdict on a write that its entity has accepted. */
  <C, E, S> CompletionStage<Verdict> verdict(
      EntityType<C, E, S> type,
      EntityRef<C, E, S> entity,
      WriteItem item,
      @Nullable User user,
      EntityAnswer<S> response) {
    return committed(type, entity, item, response)
        .thenCompose(verdict -> masked(verdict, item, user));
  }

  /**
   * Passes on the outcome of a stored write only to its author and to the entity's readers. Others
   * get the same refusal as for a name that is not stored.
   */
  <S> CompletionStage<EntityAnswer<S>> ifVisible(
      HostedPartition partition,
      WriteItem item,
      User user,
      RunOptions options,
      EntityAnswer<S> response) {
    if (response.written().isEmpty()) {
      return completedFuture(response);
    }
    return mayRead(item, user)
        .exceptionally(_ -> false) // the write is stored, so its author must not be refused
        .thenCompose(
            may -> may ? completedFuture(true) : isOwn(partition, response, options.author()))
        .thenApply(isVisible -> {
          if (!isVisible) {
            throw node.rules().denied(item.type(), item.id());
          }
          return response;
        });
  }

  /** Returns no conflicts to a user who may not read them, as errors in a choice describe them. */
  private <E> CompletionStage<List<OpenConflict<E>>> visibleConflicts(
      EntityRef<?, E, ?> ref, WriteItem item, @Nullable User user) {
    if (user == null) {
      return ref.conflicts();
    }
    return mayRead(item, user)
        .thenCompose(may -> may ? ref.conflicts() : completedFuture(List.<OpenConflict<E>>of()));
  }

  /** Removes what a verdict says about concurrent writes if its user may not read the entity. */
  private CompletionStage<Verdict> masked(Verdict verdict, WriteItem item, @Nullable User user) {
    String position = verdict.place();
    if (user == null || position == null || verdict.why() == null) {
      return completedFuture(verdict);
    }
    // The author must still learn that the write has lost, though not to what.
    Verdict plain = applied(item, position, verdict.rule() == null ? null : LOST);
    return mayRead(item, user).handle((may, error) -> error == null && may ? verdict : plain);
  }

  private CompletionStage<Boolean> mayRead(WriteItem item, User user) {
    HostedPartition partition = node.hosting(item.id()).orElse(null);
    if (partition == null) {
      return CompletableFuture.failedFuture(node.unavailable(node.layout().partitionOf(item.id())));
    }
    return node.rules()
        .readersOf(item.type(), item.id(), partition::entity)
        .thenApply(user::isInAny);
  }

  /** Returns the verdict on a write whose partition is closed. An earlier attempt may be stored. */
  private Verdict unavailable(WriteItem item) {
    String why =
        "partition "
            + node.layout().partitionOf(item.id())
            + " is unavailable on this node; the write is retried";
    return undecided(item, why);
  }

  /** Returns the verdict on a write that has not run, and cannot until other nodes respond. */
  public static Verdict awaitsPeers(WriteItem item, String why) {
    return new Verdict(item.name(), Verdict.Is.WAIT, null, Verdict.PEERS, why, null, PEERS_PAUSE);
  }

  /** Returns the verdict on a write whose author has seen events that the partition lacks. */
  public static Optional<Verdict> awaitsContext(
      GatewayNode node, GatewayPartition partition, WriteItem item) {
    VersionVector seen;
    try {
      seen =
          LogPositions.byPartition(node.layout(), SessionToken.parse(item.seen()).positions())
              .getOrDefault(partition.id().number(), VersionVector.empty());
    } catch (IllegalArgumentException noToken) {
      return Optional.empty();
    }
    return partition.awaits(seen) ? Optional.of(awaitsHistory(item)) : Optional.empty();
  }

  /** Returns the verdict on a write that needs events which only its device has seen. */
  static Verdict awaitsHistory(WriteItem item) {
    return awaitsPeers(item, LACKS_CONTEXT);
  }

  /** Returns the verdict on a write that may be stored, and that its device must send again. */
  public static Verdict undecided(WriteItem item, String why) {
    return new Verdict(item.name(), Verdict.Is.WAIT, null, Verdict.UNDECIDED, why, null, SOON);
  }

  @Override
  public <C, E, S> CompletionStage<Optional<Verdict>> refuse(
      @Nullable HostedType<C, E, S> type, WriteItem item, RunOptions options, Refusal refusal) {
    String rule = refusal.rule();
    String why = refusal.why();
    HostedPartition partition = node.hosting(item.id()).orElse(null);
    if (partition == null) {
      return completedFuture(
          Optional.of(
              item.tried() == 0 ? Verdict.refused(item.name(), rule, why) : unavailable(item)));
    }
    long finalTo = partition.completeTo();
    if (type == null || item.tried() == 0) {
      return completedFuture(Optional.of(Refusals.at(node, item, rule, why, finalTo)));
    }
    return CompletableFuture.allOf()
        .thenCompose(_ -> {
          // An entity looks for the name before it refuses a decision on no conflict.
          EntityRef<C, E, S> ref = partition.entity(type.type(), item.id());
          Choice<C> none = new Choice.Side<>(NO_EVENT);
          if (refusal.mayRead()) {
            return ref.decide(NO_EVENT, none, options)
                .thenCompose(response -> committed(type.type(), ref, item, response));
          }
          // Comparing the hash would confirm a guess of the stored command.
          RunOptions withoutHash = options.withRequest(requireNonNull(options.request()));
          return ref.decide(NO_EVENT, none, withoutHash)
              .thenCompose(response ->
                  isOwn(partition, response, options.author())
                      .thenApply(isOwn ->
                          isOwn
                              ? Verdict.applied(item.name(), response.place().text())
                              : Refusals.at(node, item, rule, why, finalTo)));
        })
        .exceptionally(error -> {
          Throwable cause = Failures.cause(error);
          return isEntityFailure(cause)
                  || cause instanceof RequestReusedException
                  || !node.isOpen(partition)
              ? failed(partition, item, cause, finalTo)
              : Refusals.at(node, item, rule, why, finalTo);
        })
        .thenApply(Optional::of);
  }

  /**
   * Returns whether a stored write is the caller's. Anybody may use the name of an unenrolled
   * device; an enrolled one has no author, and nobody else has its name.
   */
  private static CompletionStage<Boolean> isOwn(
      HostedPartition partition, EntityAnswer<?> response, @Nullable String author) {
    if (response.written().isEmpty() || author == null) {
      return completedFuture(!response.written().isEmpty());
    }
    return partition
        .isWrittenBy(response.place().positions(), author)
        .exceptionally(error -> {
          // The write may be stored, so it must not be refused.
          throw new EntityUnavailableException(
              "the entity's journal is temporarily unreadable", error);
        });
  }

  private <C, E> Choice<C> choice(
      HostedType<C, E, ?> type, JsonNode command, List<OpenConflict<E>> open, Dot conflict) {
    for (OpenConflict<E> one : open) {
      if (one.escalation().id().equals(conflict)) {
        return conflicts.choice(type, Decision.choose(command), one);
      }
    }
    // It is settled. If by this very write, that is found by its name, and nothing is chosen.
    return new Choice.Side<>(NO_EVENT);
  }

  private <C, E, S> CompletionStage<Verdict> committed(
      EntityType<C, E, S> type, EntityRef<C, E, S> ref, WriteItem item, EntityAnswer<S> response) {
    if (response.written().isEmpty()) {
      return completedFuture(
          new Verdict(
              item.name(),
              Verdict.Is.NONE,
              null,
              Verdict.NO_EFFECT,
              "the command has no effect on the entity's state at this gateway",
              null,
              0));
    }
    String position = response.place().text();
    Verdict applied = applied(item, position, response.lost());
    if (!type.escalates()) {
      return completedFuture(applied);
    }
    return ref.conflicts()
        .thenApply(open ->
            open.stream()
                .filter(one -> one.escalation().sides().contains(response.written().get(0)))
                .findFirst()
                .map(one ->
                    Verdict.conflict(
                        item.name(),
                        position,
                        conflicts.name(type.name(), item.id(), one.escalation().id()),
                        "the write conflicts with a concurrent write and needs"
                            + " manual resolution"))
                .orElse(applied))
        .exceptionally(error -> {
          if (Failures.cause(error) instanceof EntityErasedException erased) {
            throw erased;
          }
          // The write is stored, so it must not be refused as a failure of the type's code.
          throw new EntityUnavailableException(
              "the entity's conflicts are temporarily unreadable", error);
        });
  }

  /**
   * Builds the verdict for a stored write; a resolver's reason starts with the rule and a colon.
   */
  private static Verdict applied(WriteItem item, String position, @Nullable String lost) {
    if (lost == null) {
      return Verdict.applied(item.name(), position);
    }
    int colon = lost.indexOf(": ");
    String rule = colon < 0 ? Loss.RULE : lost.substring(0, colon);
    return new Verdict(item.name(), Verdict.Is.APPLIED, position, rule, lost, null, 0);
  }

  Verdict failed(GatewayPartition partition, WriteItem item, Throwable cause, long finalTo) {
    if (!node.isOpen(partition)) {
      return unavailable(item); // a stopped component can throw anything
    }
    String why = String.valueOf(cause.getMessage());
    switch (cause) {
      case StaleContextException _ -> {
        return Refusals.at(node, item, Verdict.STALE_CONTEXT, why, finalTo);
      }
      case AccessDeniedException denied when denied.deleted() != null -> {
        String because = Keys.shown(requireNonNull(denied.deleted())) + " was deleted";
        Verdict verdict = Refusals.at(node, item, Frame.Problem.NOT_ALLOWED, because, finalTo);
        return verdict.is() == Verdict.Is.REFUSED ? verdict.withCode(Loss.DELETED) : verdict;
      }
      case AccessDeniedException _ -> {
        return Refusals.at(node, item, Frame.Problem.NOT_ALLOWED, why, finalTo);
      }
      case InvalidDocumentException invalid -> {
        Verdict verdict = Refusals.at(node, item, Verdict.INVALID, why, finalTo);
        List<Verdict.Violation> errors =
            invalid.errors().stream()
                .map(error -> new Verdict.Violation(error.path(), error.message()))
                .toList();
        return verdict.is() == Verdict.Is.REFUSED
            ? new Verdict(item.name(), verdict.is(), null, Verdict.INVALID, why, null, 0, errors)
            : verdict;
      }
      case CommandRefusedException _, IllegalArgumentException _, BadInputException _ -> {
        String code = codeOf(cause);
        String rule = RefusalCodes.NOT_LOADED.equals(code) ? Verdict.NOT_LOADED : COMMAND;
        Verdict verdict = Refusals.at(node, item, rule, why, finalTo);
        return verdict.is() == Verdict.Is.REFUSED ? verdict.withCode(code) : verdict;
      }
      case EntityErasedException _ -> {
        return Verdict.refused(item.name(), "erased", why);
      }
      case RequestReusedException _ -> {
        return Verdict.renamed(item.name());
      }
      case CommandTooLateException _ -> {
        return Verdict.again(item.name(), Frame.Problem.LATE_BATCH, why, 0);
      }
      default -> {}
    }
    if (!isEntityFailure(cause)) {
      // A retry would fail again, and the device's later writes would wait for it indefinitely.
      return Refusals.at(
          node,
          item,
          CODE_FAILED,
          cause instanceof UserCodeException ? why : cause.toString(),
          finalTo);
    }
    if (!(cause instanceof EntityUnavailableException)) {
      LOG.warn("a device's command to {} '{}' failed", item.type(), item.id(), cause);
    }
    // A commit that took too long may still succeed, but none starts before its context is here.
    return awaitsContext(node, partition, item).orElseGet(() -> undecided(item, why));
  }

  /** Returns the code that a type has named. Those written for 0.7.0 name one in their reason. */
  private static @Nullable String codeOf(Throwable refusal) {
    String code = RefusalCodes.of(refusal);
    if (!code.equals(RefusalCodes.REFUSED)) {
      return code;
    }
    boolean isNotLoaded = String.valueOf(refusal.getMessage()).startsWith("not-loaded: ");
    return isNotLoaded ? RefusalCodes.NOT_LOADED : null;
  }

  /**
   * Returns whether the entity could not look at the write, which may therefore be stored already.
   * Any other exception comes from the type's code, and nothing is stored.
   */
  private static boolean isEntityFailure(Throwable cause) {
    return cause instanceof EntityUnavailableException
        || cause instanceof EntityDamagedException
        || cause instanceof FoldException
        || cause instanceof HistoryGivenUpException
        || cause instanceof WriteLevelNotReachedException
        || !(cause instanceof RuntimeException);
  }
}
