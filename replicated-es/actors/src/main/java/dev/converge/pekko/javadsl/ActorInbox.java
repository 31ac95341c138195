package dev.converge.pekko.javadsl;

import dev.converge.replica.entity.ActorLink.Request;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.NotInfluenceReceiveTimeout;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * What the node sends to an actor. A bounded mailbox drops messages, so commands and tasks stay
 * here, and a {@link Wake} holds their place in the mailbox. It is repeated until it has arrived.
 * Thread-safe.
 */
final class ActorInbox {
  private static final Duration REPEAT = Duration.ofMillis(250);

  /** Stands for all that was added up to a number. */
  record Wake(long number)
      implements DeadLetterSuppression,
          NoSerializationVerificationNeeded,
          NotInfluenceReceiveTimeout {
    static final Wake PLAIN = new Wake(0);
  }

  final Scheduler scheduler;

  // Guarded by this.
  private final NavigableMap<Long, Request> commands = new TreeMap<>();
  private final Queue<BehaviorActor.Task> tasks = new ArrayDeque<>(2);
  private @Nullable ActorRef<Object> actor;
  private long sent;
  private long arrived;
  private boolean isWatching;

  /** Whether the actor is between two starts, when its supervisor keeps its messages. */
  private boolean isRestarting;

  ActorInbox(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  void open(ActorRef<Object> self) {
    synchronized (this) {
      actor = self;
      isRestarting = false;
    }
    wake();
  }

  synchronized void restarting() {
    isRestarting = true;
  }

  synchronized void close() {
    actor = null;
    tasks.clear();
  }

  void add(Request command) {
    long number;
    synchronized (this) {
      number = ++sent;
      commands.put(number, command);
    }
    // A stalled actor must not collect the commands that have timed out.
    command.response.whenComplete((_, _) -> withdraw(number));
    wake();
  }

  void add(BehaviorActor.Task task) {
    synchronized (this) {
      tasks.add(task);
    }
    wake();
  }

  private synchronized void withdraw(long number) {
    commands.remove(number);
  }

  void wake() {
    ActorRef<Object> recipient;
    Wake wake;
    synchronized (this) {
      recipient = actor;
      if (recipient == null) {
        return;
      }
      wake = new Wake(++sent);
      if (!isWatching) {
        isWatching = true;
        scheduler.later(REPEAT, this::repeat);
      }
    }
    recipient.tell(wake);
  }

  private void repeat() {
    synchronized (this) {
      isWatching = false;
      if (arrived == sent || isRestarting) {
        return;
      }
    }
    wake();
  }

  synchronized void arrived(Wake wake) {
    arrived = Math.max(arrived, wake.number());
  }

  /** Takes the next command whose place in the mailbox has been reached. */
  synchronized @Nullable Request nextCommand() {
    return commands.isEmpty() || commands.firstKey() > arrived
        ? null
        : commands.remove(commands.firstKey());
  }

  synchronized BehaviorActor.@Nullable Task nextTask() {
    return tasks.poll();
  }
}
