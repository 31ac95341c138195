package dev.converge.node.sync;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.edge.protocol.Checksum;
import dev.converge.edge.protocol.Decision;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.FrameCodec;
import dev.converge.edge.protocol.FrameProblem;
import dev.converge.edge.protocol.Limits;
import dev.converge.edge.protocol.Parts;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteItem;
import dev.converge.edge.protocol.WriteName;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.node.entity.HostedType;
import dev.converge.node.history.Author;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Numbers;
import dev.converge.node.recording.DeviceCommands;
import dev.converge.node.security.access.Principal;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreLimitException;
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
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.StaleContextException;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands of devices. Those to one entity are given to it together, in their order, so
 * that they share a commit; those to several run side by side. Thread-safe.
 */
final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  /** The longest that a command waits for its author's context and for its commit. */
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final long SOON = 1_000;

  /** The rule of a refusal because the type's code threw on this write. */
  private static final String CODE_FAILED = "code-failed";

  /** The verdicts of writes without effect, whose dependents therefore lack nothing. */
  private static final Set<Verdict.Is> NOTHING = EnumSet.of(Verdict.Is.NONE, Verdict.Is.REFUSED);

  private final NodeSide node;
  private final DeviceTypes types;
  private final Limits limits;
  private final Conflicts conflicts;
  private final Duration earlier;
  private final PartStore parts;

  /**
   * Creates the admission for the devices of a node.
   *
   * @param earlier how long a write waits for others of the device on which it was made
   * @param partsBytes the memory for commands that arrive in pieces
   */
  Admission(
      NodeSide node,
      DeviceTypes types,
      Limits limits,
      Conflicts conflicts,
      Duration earlier,
      long partsBytes) {
    this.earlier = earlier;
    this.parts = new PartStore(limits.item(), Math.max(partsBytes, limits.item()), node::now);
    this.node = node;
    this.types = types;
    this.limits = limits;
    this.conflicts = conflicts;
  }

  /** The commands of a frame, and what has become of them so far. */
  private static final class Batch {
    final String device;
    final @Nullable String author;
    final long until;
    final long began;

    /** All writes that each write was made on top of. */
    final Map<WriteName, List<OriginId>> own = new HashMap<>();

    final Map<WriteName, OriginId> requests = new HashMap<>();
    final Map<WriteName, Verdict> verdicts = new HashMap<>();

    Batch(String device, @Nullable String author, Frame.Write write, long began) {
      this.device = device;
      this.author = author;
      this.until = write.until();
      this.began = began;
    }

    /** Returns the requests whose verdict matches. */
    Set<OriginId> requests(Predicate<Verdict> which) {
      Set<OriginId> found = new HashSet<>();
      for (Verdict verdict : verdicts.values()) {
        if (which.test(verdict)) {
          found.add(request(verdict.name()));
        }
      }
      return found;
    }

    OriginId request(WriteName name) {
      return requests.computeIfAbsent(name, one -> new OriginId(one.request(device)));
    }
  }

  /** A command that can be run. */
  private record Ready(WriteItem item, RunOptions options, Attempt attempt) {
    Ready with(List<OriginId> own) {
      SessionToken seen = options.seen();
      return new Ready(
          item, options.withSeen(seen == null ? SessionToken.EMPTY : seen, own), attempt);
    }
  }

  private interface Attempt {
    CompletionStage<Verdict> run(RunOptions options);
  }

  /**
   * Runs what a device has sent.
   *
   * @param who sends it, and which entities he may write
   * @return a verdict for each, in their order; never fails
   */
  CompletionStage<List<Verdict>> run(String device, Principal who, Frame.Write write) {
    Batch batch = new Batch(device, Author.of(who), write, System.nanoTime());
    Map<String, List<Ready>> byEntity = new LinkedHashMap<>();
    for (WriteItem item : write.items()) {
      try {
        if (!who.scopes().hasEntity(item.type(), item.id())) {
          Frame.Problem foreign = Scoped.refusal(item.type(), item.id());
          throw refused(item, foreign.code(), foreign.detail());
        }
        String lacking = Parts.referredTo(item.command());
        if (lacking != null) {
          throw parts.isTooLarge(sender(device, who), lacking)
              ? tooLarge(item)
              : new Bad(Verdict.again(item.name(), Parts.MISSING, "its parts are not here", 0));
        }
        Ready ready = prepare(batch, item);
        byEntity
            .computeIfAbsent(item.type() + '|' + item.id(), key -> new ArrayList<>())
            .add(ready);
      } catch (Bad e) {
        batch.verdicts.put(item.name(), e.verdict);
      }
    }
    return CompletableFuture.allOf(
            byEntity.values().stream()
                .map(of -> together(batch, of).toCompletableFuture())
                .toArray(CompletableFuture[]::new))
        .thenApply(
            done -> {
              synchronized (batch) {
                return write.items().stream().map(it -> batch.verdicts.get(it.name())).toList();
              }
            });
  }

  /** Takes a piece of a large command. */
  Frame piece(String device, Principal who, Frame.Piece piece) {
    return parts.take(sender(device, who), piece);
  }

  private static String sender(String device, Principal who) {
    return device + ' ' + who.name();
  }

  /**
   * Puts commands that came in pieces in the place of their references, before they are charged and
   * {@linkplain #run run}. Each content serves once in a batch: a short message must not grow to
   * hundreds of large commands.
   */
  List<WriteItem> withParts(String device, Principal who, List<WriteItem> items) {
    Set<String> used = new HashSet<>();
    List<WriteItem> whole = new ArrayList<>();
    for (WriteItem item : items) {
      String sum = Parts.referredTo(item.command());
      byte[] command = sum == null || !used.add(sum) ? null : parts.whole(sender(device, who), sum);
      try {
        whole.add(command == null ? item : item.withCommand(FrameCodec.json(command)));
      } catch (FrameProblem e) {
        whole.add(item.withCommand(NullNode.instance)); // refused as no command
      }
    }
    return whole;
  }

  /** An item that is not run. */
  private static final class Bad extends Exception {
    private static final long serialVersionUID = 1L;
    private final transient Verdict verdict;

    Bad(Verdict verdict) {
      super(null, null, false, false);
      this.verdict = verdict;
    }
  }

  private Ready prepare(Batch batch, WriteItem item) throws Bad {
    HostedType<?, ?, ?> type = types.find(item.type());
    if (type == null) {
      throw later(item, "this node has no entity type '" + item.type() + "'");
    }
    int present = types.version(type);
    if (item.schema() > present) {
      throw later(
          item, "this node knows version " + present + " of '" + item.type() + "', and no newer");
    }
    byte[] content = Checksum.content(item.type(), item.id(), item.command());
    if (content.length > limits.item()) {
      throw tooLarge(item);
    }
    String sum = Checksum.of(content);
    if (!item.sum().isEmpty() && !sum.equals(item.sum())) {
      throw refused(item, Frame.Problem.BAD_CHECKSUM, "the command is not the one that was given");
    }
    try {
      Key.checkNew(item.id());
      Numbers.check(item.command());
      SessionToken seen =
          item.seen().isEmpty() ? SessionToken.EMPTY : SessionToken.parse(item.seen());
      RunOptions options =
          new RunOptions(
              batch.request(item.name()),
              seen,
              WriteLevel.local(),
              LIMIT,
              Long.parseUnsignedLong(sum, 16),
              own(batch, item),
              batch.until,
              batch.author);
      return new Ready(item, options, attempt(type, item));
    } catch (BadInputException
        | StoreLimitException
        | IllegalArgumentException
        | CommandRefusedException e) {
      throw refused(item, "command", String.valueOf(e.getMessage()));
    } catch (UserCodeException e) {
      LOG.warn("a device's command to {} '{}' failed", item.type(), item.id(), e);
      throw refused(item, CODE_FAILED, String.valueOf(e.getMessage()));
    }
  }

  private Bad refused(WriteItem item, String rule, String why) {
    return new Bad(Refusals.at(node, item, rule, why, node.finalTo()));
  }

  private Bad tooLarge(WriteItem item) {
    return refused(
        item, Frame.Problem.TOO_LARGE, "a command has at most " + limits.item() + " bytes");
  }

  private static Bad later(WriteItem item, String why) {
    return new Bad(
        new Verdict(
            item.name(), Verdict.Is.WAIT, null, Frame.Problem.SCHEMA, why, null, 30 * SOON));
  }

  /** Returns the names that an item has, and those that these have in turn. */
  private static List<OriginId> own(Batch batch, WriteItem item) {
    Set<OriginId> all = new LinkedHashSet<>();
    for (WriteName earlier : item.own()) {
      all.addAll(batch.own.getOrDefault(earlier, List.of()));
      all.add(batch.request(earlier));
    }
    List<OriginId> names = List.copyOf(all);
    batch.own.put(item.name(), names);
    return names;
  }

  private <C, E, S> Attempt attempt(HostedType<C, E, S> type, WriteItem item) {
    EntityRef<C, E, S> ref = node.entity(type.type(), item.id());
    if (Decision.is(item.command())) {
      Dot conflict = conflicts.event(Decision.conflict(item.command()));
      return options ->
          ref.conflicts()
              .thenCompose(
                  open ->
                      ref.decide(conflict, choice(type, item.command(), open, conflict), options))
              .thenCompose(answer -> stands(type.type(), ref, item, answer));
    }
    C command = DeviceCommands.parse(type, item);
    return options ->
        ref.run(command, options).thenCompose(answer -> stands(type.type(), ref, item, answer));
  }

  private <C, E> Choice<C> choice(
      HostedType<C, E, ?> type, JsonNode command, List<OpenConflict<E>> open, Dot conflict) {
    for (OpenConflict<E> one : open) {
      if (one.escalation().id().equals(conflict)) {
        return conflicts.choice(type, Decision.choose(command), one);
      }
    }
    // It is settled. If by this very write, that is found by its name, and nothing is chosen.
    return new Choice.Side<>(Dot.of(conflict.replica(), Long.MAX_VALUE));
  }

  private <C, E, S> CompletionStage<Verdict> stands(
      EntityType<C, E, S> type, EntityRef<C, E, S> ref, WriteItem item, EntityAnswer<S> answer) {
    if (answer.written().isEmpty()) {
      return CompletableFuture.completedFuture(Verdict.none(item.name()));
    }
    String place = answer.place().text();
    Verdict applied = applied(item, place, answer.lost());
    if (!type.escalates()) {
      return CompletableFuture.completedFuture(applied);
    }
    return ref.conflicts()
        .thenApply(
            open ->
                open.stream()
                    .filter(one -> one.escalation().sides().contains(answer.written().get(0)))
                    .findFirst()
                    .map(
                        one ->
                            Verdict.conflict(
                                item.name(),
                                place,
                                conflicts.name(type.name(), item.id(), one.escalation().id()),
                                "somebody else has written meanwhile; a person decides"))
                    .orElse(applied))
        .exceptionally(
            error -> {
              if (Failures.cause(error) instanceof EntityErasedException erased) {
                throw erased;
              }
              // The write is stored, so it must not be refused as a failure of the type's code.
              throw new EntityUnavailableException("its conflicts cannot be read now", error);
            });
  }

  /**
   * Builds the verdict for a stored write; a resolver's reason starts with the rule and a colon.
   */
  private static Verdict applied(WriteItem item, String place, @Nullable String lost) {
    if (lost == null) {
      return Verdict.applied(item.name(), place);
    }
    int colon = lost.indexOf(": ");
    String rule = colon < 0 ? "concurrent" : lost.substring(0, colon);
    return new Verdict(item.name(), Verdict.Is.APPLIED, place, rule, lost, null, 0);
  }

  /**
   * Runs the commands to one entity. One may lack an earlier one of which nothing came, or which
   * comes in a moment: then it is tried again, with all that lack it.
   */
  private CompletionStage<Void> together(Batch batch, List<Ready> commands) {
    Set<WriteName> missing = new HashSet<>();
    CompletableFuture<?>[] all =
        commands.stream()
            .map(
                ready ->
                    run(ready)
                        .thenAccept(verdict -> decided(batch, ready, verdict, missing))
                        .toCompletableFuture())
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(all)
        .thenCompose(
            done ->
                missing.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : again(
                        batch,
                        commands.stream()
                            .filter(ready -> missing.contains(ready.item().name()))
                            .toList()));
  }

  private static void decided(
      Batch batch, Ready ready, Optional<Verdict> verdict, Set<WriteName> missing) {
    synchronized (batch) {
      verdict.ifPresentOrElse(
          is -> batch.verdicts.put(is.name(), is), () -> missing.add(ready.item().name()));
    }
  }

  private CompletionStage<Void> again(Batch batch, List<Ready> missing) {
    List<Ready> next = new ArrayList<>();
    boolean isNew = false;
    synchronized (batch) {
      Set<OriginId> nothing = batch.requests(verdict -> NOTHING.contains(verdict.is()));
      Set<OriginId> stuck =
          batch.requests(verdict -> verdict.place() == null && !NOTHING.contains(verdict.is()));
      boolean isOver = System.nanoTime() - batch.began > earlier.toNanos();
      for (Ready ready : missing) {
        WriteName name = ready.item().name();
        List<OriginId> own = ready.options().own();
        List<OriginId> left = own.stream().filter(one -> !nothing.contains(one)).toList();
        boolean isLess = left.size() < own.size();
        isNew |= isLess;
        if (!isLess && (isOver || left.stream().anyMatch(stuck::contains))) {
          batch.verdicts.put(
              name,
              Verdict.again(name, "own", "an earlier write of the device is not here yet", 0));
          stuck.add(batch.request(name));
        } else {
          next.add(ready.with(left));
        }
      }
    }
    if (next.isEmpty() || isNew) {
      return together(batch, next);
    }
    Executor later = CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    return CompletableFuture.supplyAsync(() -> next, later)
        .thenCompose(those -> together(batch, those));
  }

  /** Runs a command; empty if an earlier one is missing. */
  private CompletionStage<Optional<Verdict>> run(Ready ready) {
    long finalTo = node.finalTo();
    return ready
        .attempt()
        .run(ready.options())
        .thenApply(Optional::of)
        .exceptionallyCompose(
            error -> {
              Throwable cause = Failures.cause(error);
              if (cause instanceof EarlierRequestMissingException) {
                return CompletableFuture.completedFuture(Optional.empty());
              }
              return CompletableFuture.completedFuture(
                  Optional.of(failed(ready.item(), cause, finalTo)));
            });
  }

  private Verdict failed(WriteItem item, Throwable cause, long finalTo) {
    String why = String.valueOf(cause.getMessage());
    if (cause instanceof StaleContextException) {
      return Refusals.at(node, item, Verdict.STALE_CONTEXT, why, finalTo);
    }
    if (cause instanceof CommandRefusedException
        || cause instanceof IllegalArgumentException
        || cause instanceof BadInputException) {
      return Refusals.at(node, item, "command", why, finalTo);
    }
    if (cause instanceof EntityErasedException) {
      return Verdict.refused(item.name(), "erased", why);
    }
    if (cause instanceof RequestReusedException) {
      return Verdict.renamed(item.name());
    }
    if (cause instanceof CommandTooLateException) {
      return Verdict.again(item.name(), Frame.Problem.LATE_BATCH, why, 0);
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
    // A commit that took too long may still succeed.
    return new Verdict(item.name(), Verdict.Is.WAIT, null, Verdict.UNDECIDED, why, null, SOON);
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
        || !(cause instanceof RuntimeException);
  }
}
