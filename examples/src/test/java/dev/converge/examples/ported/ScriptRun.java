package dev.converge.examples.ported;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.ported.Script.Action;
import dev.converge.examples.ported.Script.Command;
import dev.converge.examples.ported.Script.Do;
import dev.converge.examples.ported.Script.Send;
import dev.converge.examples.ported.Script.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.internal.PoisonPill;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Plays a {@link Script} on one system. The actor comes to rest after each step. */
public final class ScriptRun {
  private static final Map<String, ScriptRun> RUNNING = new ConcurrentHashMap<>();

  private final ActorTestKit kit;
  private final TestProbe<Object> probe;
  private final Behavior<Command> behavior;

  /** Null on Pekko, where an entity reference leads to the mailbox. */
  private final Consumer<Command> reference;

  private final List<String> trace = Collections.synchronizedList(new ArrayList<>());
  private final List<CompletableFuture<Boolean>> futures = new CopyOnWriteArrayList<>();
  private final Semaphore recoveries = new Semaphore(0);
  private final Semaphore replies = new Semaphore(0);
  private final Semaphore releases = new Semaphore(0);
  private volatile ActorRef<Command> actor;

  ScriptRun(ActorTestKit kit, Behavior<Command> behavior, Consumer<Command> reference) {
    this.kit = kit;
    this.probe = kit.createTestProbe();
    this.behavior = behavior;
    this.reference = reference;
  }

  public static ScriptRun of(String id) {
    return RUNNING.get(id);
  }

  public void record(String line) {
    trace.add(line);
  }

  public void recovered(ActorRef<Command> self, int state) {
    record("recovered at " + state);
    actor = self;
    recoveries.release();
  }

  public CompletableFuture<Boolean> future() {
    CompletableFuture<Boolean> future = new CompletableFuture<>();
    futures.add(future);
    return future;
  }

  public void block() {
    replies.release();
    await(releases);
  }

  /** Returns all that the entity has recorded. */
  List<String> play(String id, List<Step> steps) {
    RUNNING.put(id, this);
    for (Step step : steps) {
      record("# " + step.getClass().getSimpleName());
      take(step);
    }
    RUNNING.remove(id);
    probe.stop();
    return trace;
  }

  private void take(Step step) {
    if (step instanceof Script.Start start) {
      start(start.isSpawned());
    } else if (step instanceof Script.Burst burst) {
      whileBlocked(
          burst.commands().get(0).isByReference(), () -> burst.commands().forEach(this::send));
      settle();
    } else if (step instanceof Script.Elapse elapse) {
      ((VirtualTime) kit.system().classicSystem().scheduler())
          .elapse(elapse.millis(), this::settle);
    } else if (step instanceof Script.Complete complete && !futures.isEmpty()) {
      complete(complete.index() % futures.size(), complete.fails());
    } else if (step instanceof Script.Disrupt disrupt) {
      disrupt(disrupt);
    } else if (step instanceof Script.Passivate passivate) {
      passivate(passivate.commands());
    } else if (step instanceof Script.Replace) {
      send(new Send(Do.only(Action.OPEN), true));
      settle();
      while (!futures.isEmpty()) {
        complete(0, false);
      }
      if (reference == null) {
        kit.stop(actor);
      }
      start(true);
    }
  }

  private void start(boolean isSpawned) {
    futures.clear();
    if (isSpawned) {
      kit.spawn(
          Behaviors.supervise(
                  Behaviors.supervise(behavior)
                      .onFailure(
                          ArithmeticException.class,
                          SupervisorStrategy.resume().withLoggingEnabled(false)))
              .onFailure(
                  IllegalStateException.class,
                  SupervisorStrategy.restart().withLoggingEnabled(false)));
    } else if (reference == null) {
      kit.spawn(behavior);
    } else {
      reference.accept(new Script.Ping(() -> {}));
    }
    await(recoveries);
    settle();
  }

  private void complete(int index, boolean fails) {
    CompletableFuture<Boolean> future = futures.remove(index);
    if (fails) {
      future.completeExceptionally(new IllegalStateException("expected"));
    } else {
      future.complete(true);
    }
    settle();
  }

  private void disrupt(Script.Disrupt step) {
    send(step.send());
    if (step.stops()) {
      probe.expectTerminated(actor);
      return;
    } else if (step.send().command().action() != Action.THROW_AND_RESUME) {
      await(recoveries);
    }
    settle();
  }

  private void passivate(List<Send> commands) {
    whileBlocked(
        false,
        () -> {
          commands.forEach(this::send);
          actor.unsafeUpcast().tell(PoisonPill.instance());
        });
    probe.expectTerminated(actor);
  }

  /** Keeps the actor's messages to itself from racing with those of the script. */
  private void whileBlocked(boolean isByReference, Runnable sends) {
    send(new Send(Do.only(Action.BLOCK), isByReference));
    await(replies);
    sends.run();
    releases.release();
  }

  private void send(Send send) {
    if (send.isByReference() && reference != null) {
      reference.accept(send.command());
    } else {
      actor.tell(send.command());
    }
  }

  private void settle() {
    int before;
    ping();
    do {
      before = trace.size();
      // A command is recorded before it sends itself the next, so one ping can overtake that.
      ping();
      ping();
    } while (trace.size() > before);
  }

  private void ping() {
    actor.tell(new Script.Ping(replies::release));
    await(replies);
  }

  private void await(Semaphore signal) {
    try {
      assertThat(signal.tryAcquire(60, TimeUnit.SECONDS))
          .as(() -> "stalled after " + trace)
          .isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
