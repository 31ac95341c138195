package dev.converge.engine.simulation;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.NaiveFold;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.engine.support.Events;
import dev.converge.engine.support.Note;
import dev.converge.engine.testkit.Linearizability;
import dev.converge.engine.testkit.Linearizability.Operation;
import dev.converge.engine.testkit.Linearizability.Step;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The clients of linearizable accounts, with the protocol that a node runs for them. An event holds
 * the balance that its author computed, so one that meets another state shows in the history.
 * Unlike a node, this runs several commands of an entity at once, which safety must not depend on.
 */
final class Tellers {
  private static final int POLL = 3;
  private static final int TIMEOUT = 400;

  /** A state of the model. The number of changes makes every stale response wrong. */
  private record Account(int balance, int changes) {
    static Account of(List<String> events) {
      return new Account(
          events.isEmpty() ? 0 : Integer.parseInt(events.get(events.size() - 1)), events.size());
    }

    Response now() {
      return new Response(true, this);
    }

    Response still() {
      return new Response(false, this);
    }

    /** Adds an amount unless that overdraws the account; 0 only reads it. */
    Step<Account, Response> add(int amount) {
      if (amount == 0 || balance + amount < 0) {
        return new Step<>(this, still(), true);
      }
      Account next = new Account(balance + amount, changes + 1);
      return new Step<>(next, next.now());
    }
  }

  private record Call(int amount, boolean isAnswered) {}

  private record Response(boolean hasChanged, Account account) {}

  private final World world;
  private final Map<Integer, List<Operation<Call, Response>>> histories = new HashMap<>();
  private int requests;
  private int open;

  Tellers(World world) {
    this.world = world;
  }

  /** Starts a deposit, a withdrawal or a read, or several that wait for one entity at one node. */
  void start(SplittableRandom random) {
    int entity = random.nextInt(world.settings().entities());
    int count = world.settings().hasGroups() && random.nextInt(3) == 0 ? 2 + random.nextInt(3) : 1;
    open += count;
    List<Request> group = Stream.generate(() -> new Request(random, entity)).limit(count).toList();
    Shell shell = count == 1 ? null : group.get(0).anyShell();
    if (shell != null && group.get(0).isReady(shell)) {
      runTogether(shell, group);
    } else {
      group.forEach(Request::send);
    }
  }

  /**
   * Runs each request on the state after the one before. One without events counts if the events
   * before it are applied, or else the first ones after it. Any other request runs again alone.
   */
  private void runTogether(Shell shell, List<Request> group) {
    int entity = group.get(0).entity;
    Account state = Account.of(shell.entity(entity).state());
    CausalContext context = shell.entity(entity).context();
    List<Consumer<Boolean>> unconfirmed = new ArrayList<>();
    List<Consumer<Boolean>> latest = null;
    for (Request request : group) {
      request.attempt++;
      request.retryAfterTimeout();
      Account before = state;
      state = before.add(request.amount).state();
      if (state.changes() > before.changes()) {
        List<Consumer<Boolean>> dependents = latest == null ? unconfirmed : new ArrayList<>();
        Consumer<Boolean> tell = isApplied -> dependents.forEach(it -> it.accept(isApplied));
        context = context.with(request.write(shell, 1, state, context, tell).dot());
        latest = dependents;
      } else {
        (latest == null ? unconfirmed : latest)
            .add(counts -> request.refuse(shell, before, counts));
      }
    }
    if (latest == null) {
      group.forEach(it -> it.execute(shell, 1, false));
    }
  }

  boolean isIdle() {
    return open == 0;
  }

  void check() {
    histories.values().forEach(Tellers::check);
  }

  /**
   * A call without a response can only have made a change that some response shows and none claims.
   * Otherwise the search would try all subsets of such calls.
   */
  private static void check(List<Operation<Call, Response>> history) {
    List<Response> responses =
        history.stream().map(Operation::output).filter(Objects::nonNull).toList();
    BitSet unclaimed = new BitSet();
    responses.forEach(it -> unclaimed.set(1, it.account().changes() + 1));
    responses.stream()
        .filter(Response::hasChanged)
        .forEach(it -> unclaimed.clear(it.account().changes()));
    Linearizability.check(
        new Account(0, 0),
        (Account account, Call call) ->
            account.add(
                call.isAnswered() || unclaimed.get(account.changes() + 1) ? call.amount() : 0),
        history);
  }

  /** One operation of a client, from its first attempt to its last. */
  private final class Request {
    final SplittableRandom random;
    final int entity;
    final int amount;
    final @Nullable OriginId id;
    final long called = world.now();
    boolean hasWritten;
    boolean isOver;

    /**
     * The number of the present attempt. Earlier ones have timed out, and neither run again nor
     * refuse.
     */
    int attempt;

    Request(SplittableRandom random, int entity) {
      this.random = random;
      this.entity = entity;
      this.amount = random.nextInt(3) == 0 ? 0 : random.nextInt(19) - 9;
      this.id = random.nextInt(6) == 0 ? null : new OriginId("request-" + ++requests);
    }

    @Nullable Shell anyShell() {
      return world.nodes().get(random.nextInt(world.nodes().size())).shell();
    }

    boolean isReady(Shell shell) {
      return serves(shell)
          && shell.entity(entity).context().vector().equals(shell.entity(entity).vector());
    }

    void send() {
      attempt++;
      Shell shell = anyShell();
      if (shell != null && amount == 0) {
        read(shell);
      } else if (shell != null) {
        execute(shell, attempt, false);
      }
      retryAfterTimeout();
    }

    /** Responds to a request without events whose group is decided, or runs it again. */
    void refuse(Shell shell, Account seen, boolean counts) {
      if (attempt == 1 && (counts || world.mutation() == Mutation.REFUSAL_IN_LOST_GROUP)) {
        respond(seen.still());
      } else {
        execute(shell, 1, false);
      }
    }

    void retryAfterTimeout() {
      world.later(
          30 + random.nextInt(TIMEOUT),
          () -> {
            if (id == null && hasWritten) {
              respond(null);
            } else if (!isOver) {
              send();
            }
          });
    }

    void respond(@Nullable Response output) {
      if (!isOver) {
        isOver = true;
        open--;
        histories
            .computeIfAbsent(entity, it -> new ArrayList<>())
            .add(new Operation<>(new Call(amount, output != null), output, called, world.now()));
      }
    }

    void read(Shell shell) {
      barrier(
          shell,
          () -> {
            HybridTimestamp time = shell.entity(entity).latestTime();
            awaitFinal(shell, time, fold -> respond(Account.of(fold.state()).still()));
          });
    }

    void execute(Shell shell, int number, boolean isFresh) {
      if (isOver || number != attempt || !serves(shell)) {
        return;
      }
      var replica = shell.entity(entity);
      if (!isReady(shell)) {
        shell.later(POLL, () -> execute(shell, number, isFresh)); // a commit is in flight
        return;
      }
      List<String> seen = replica.state();
      Account after = Account.of(seen).add(amount).state();
      boolean isDuplicate = id != null && replica.find(id).isPresent();
      if (!isDuplicate && after.changes() > seen.size()) {
        write(shell, number, after, replica.context(), isApplied -> {});
      } else if (!isDuplicate && world.mutation() == Mutation.REFUSAL_AT_ONCE) {
        respond(after.still());
      } else if (!isFresh) {
        barrier(shell, () -> execute(shell, number, true));
      } else {
        VersionVector version = replica.vector();
        awaitFinal(shell, replica.latestTime(), fold -> confirm(shell, number, version, fold));
      }
    }

    ReplicatedEvent<Note> write(
        Shell shell, int number, Account after, CausalContext seen, Consumer<Boolean> decided) {
      hasWritten = true;
      EventFields fields =
          world.mutation() == Mutation.LOSERS_APPLIED
              ? Events.NEWEST_RULES
              : Events.NEWEST_RULES.linearizable();
      return shell.write(
          entity,
          Note.on("account", String.valueOf(after.balance())),
          id,
          fields,
          seen,
          event ->
              awaitFinal(
                  shell,
                  event.time(),
                  fold -> {
                    if (fold.history().stream()
                        .anyMatch(it -> it.dot().equals(event.dot()) && it.effect().isPresent())) {
                      world.books().acknowledged(entity, event);
                      respond(after.now());
                      decided.accept(true);
                    } else {
                      decided.accept(false);
                      hasWritten = id != null;
                      execute(shell, number, false);
                    }
                  }));
    }

    /** Responds to a command without events if the state that it saw is a final one. */
    void confirm(
        Shell shell, int number, VersionVector version, NaiveFold.Result<List<String>, Note> fold) {
      List<String> events = new ArrayList<>();
      Account own = null;
      for (var folded : fold.history()) {
        if (folded.effect().isPresent()) {
          if (!version.contains(folded.dot())) {
            execute(shell, number, true);
            return;
          }
          events.add(folded.event().payload().text());
          own = id != null && id.equals(folded.event().originId()) ? Account.of(events) : own;
        }
      }
      if (number == attempt) {
        respond(own != null ? own.now() : Account.of(events).still());
      }
    }

    void awaitFinal(
        Shell shell, HybridTimestamp time, Consumer<NaiveFold.Result<List<String>, Note>> then) {
      await(
          shell,
          () -> time.compareTo(shell.epochs().finalTime()) <= 0,
          () -> {
            List<ReplicatedEvent<Note>> events = shell.disk().events(entity);
            events.removeIf(event -> event.time().compareTo(time) > 0);
            then.accept(NaiveFold.fold(world.model(), events));
          });
    }

    /** Waits for the rows that the active members have, if none of them is in a later epoch. */
    void barrier(Shell shell, Runnable then) {
      if (!serves(shell)) {
        return;
      } else if (world.mutation() == Mutation.NO_BARRIER) {
        then.run();
        return;
      }
      Roster roster = shell.epochs().membership().roster();
      List<VersionVector> responses = new ArrayList<>();
      for (ReplicaId member : roster.active().voters()) {
        ask(shell, member, roster.set().epoch(), responses::add);
      }
      await(
          shell,
          () ->
              responses.size() == roster.active().voters().size()
                  && responses.stream().allMatch(shell.disk().held()::covers),
          then);
    }

    void ask(Shell shell, ReplicaId member, long epoch, Consumer<VersionVector> response) {
      Node node = world.nodeOf(member);
      world.later(
          random.nextInt(10),
          () -> {
            Shell there = node.shell();
            // The first and the third machine of some worlds can never reach each other.
            boolean isReachable =
                world.isCalm() || !world.network().isCut(shell.node().index(), node.index());
            if (there != null
                && isReachable
                && there.disk().id.equals(member)
                && there.acceptsWrites()
                && there.epochs().set().epoch() <= epoch) {
              VersionVector held = there.disk().held();
              shell.later(random.nextInt(10), () -> response.accept(held));
            }
          });
    }

    void await(Shell shell, BooleanSupplier condition, Runnable then) {
      if (condition.getAsBoolean()) {
        then.run();
      } else if (!isOver) {
        shell.later(POLL, () -> await(shell, condition, then));
      }
    }

    boolean serves(Shell shell) {
      return shell.acceptsWrites() && shell.disk().attic.isEmpty();
    }
  }
}
