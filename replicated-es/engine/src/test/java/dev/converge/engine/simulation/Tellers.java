package dev.converge.engine.simulation;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.NaiveFold;
import dev.converge.engine.membership.Roster;
import dev.converge.engine.support.Events;
import dev.converge.engine.support.Note;
import dev.converge.engine.testkit.Linearizability;
import dev.converge.engine.testkit.Linearizability.Operation;
import dev.converge.engine.testkit.Linearizability.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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

    /** Adds an amount unless that overdraws the account; 0 only reads it. */
    Step<Account, String> add(int amount) {
      if (amount == 0 || balance + amount < 0) {
        return new Step<>(this, "still " + this, true);
      }
      Account next = new Account(balance + amount, changes + 1);
      return new Step<>(next, "now " + next);
    }
  }

  private final World world;
  private final Map<Integer, List<Operation<Integer, String>>> histories = new HashMap<>();
  private int requests;
  private int open;

  Tellers(World world) {
    this.world = world;
  }

  /** Starts a deposit, a withdrawal or a read. */
  void start(SplittableRandom random) {
    open++;
    new Request(random).send();
  }

  boolean isIdle() {
    return open == 0;
  }

  void check() {
    histories.values().forEach(it -> Linearizability.check(new Account(0, 0), Account::add, it));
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

    Request(SplittableRandom random) {
      this.random = random;
      this.entity = random.nextInt(world.settings().entities());
      this.amount = random.nextInt(3) == 0 ? 0 : random.nextInt(19) - 9;
      this.id = random.nextInt(6) == 0 ? null : new OriginId("request-" + ++requests);
    }

    void send() {
      attempt++;
      Shell shell = world.nodes().get(random.nextInt(world.nodes().size())).shell();
      if (shell != null && amount == 0) {
        read(shell);
      } else if (shell != null) {
        execute(shell, attempt, false);
      }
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

    void respond(@Nullable String output) {
      if (!isOver) {
        isOver = true;
        open--;
        histories
            .computeIfAbsent(entity, it -> new ArrayList<>())
            .add(new Operation<>(amount, output, called, world.now()));
      }
    }

    void read(Shell shell) {
      barrier(
          shell,
          () -> {
            HybridTimestamp time = shell.entity(entity).latestTime();
            awaitFinal(shell, time, fold -> respond("still " + Account.of(fold.state())));
          });
    }

    void execute(Shell shell, int number, boolean isFresh) {
      if (isOver || number != attempt || !serves(shell)) {
        return;
      }
      var replica = shell.entity(entity);
      if (!replica.context().vector().equals(replica.vector())) {
        shell.later(POLL, () -> execute(shell, number, isFresh)); // a commit is in flight
        return;
      }
      List<String> seen = replica.state();
      Account after = Account.of(seen).add(amount).state();
      boolean isDuplicate = id != null && replica.find(id).isPresent();
      if (!isDuplicate && after.changes() > seen.size()) {
        write(shell, number, after);
      } else if (!isDuplicate && world.mutation() == Mutation.REFUSAL_AT_ONCE) {
        respond("still " + after);
      } else if (!isFresh) {
        barrier(shell, () -> execute(shell, number, true));
      } else {
        VersionVector version = replica.vector();
        awaitFinal(shell, replica.latestTime(), fold -> confirm(shell, number, version, fold));
      }
    }

    void write(Shell shell, int number, Account after) {
      hasWritten = true;
      EventFields fields =
          world.mutation() == Mutation.LOSERS_APPLIED
              ? Events.NEWEST_RULES
              : Events.NEWEST_RULES.linearizable();
      shell.write(
          entity,
          Note.on("account", String.valueOf(after.balance())),
          id,
          fields,
          null,
          event ->
              awaitFinal(
                  shell,
                  event.time(),
                  fold -> {
                    if (fold.history().stream()
                        .anyMatch(it -> it.dot().equals(event.dot()) && it.effect().isPresent())) {
                      world.books().acknowledged(entity, event);
                      respond("now " + after);
                    } else {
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
        respond(own != null ? "now " + own : "still " + Account.of(events));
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
