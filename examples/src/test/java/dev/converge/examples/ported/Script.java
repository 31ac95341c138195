package dev.converge.examples.ported;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.apache.pekko.actor.NotInfluenceReceiveTimeout;

/**
 * Generates the steps of an actor's life. They avoid the differences that docs/pekko.md lists: no
 * command waits behind a failure or a stop, a timer fires only at an idle actor, and an actor is
 * replaced only with an empty stash and no pending result.
 */
public final class Script {
  /** What a command does after it has persisted its events. */
  public enum Action {
    NONE,
    UNSTASH,
    UNHANDLED,
    TELL_SELF,
    PIPE,
    SINGLE_TIMER,
    PERIODIC_TIMER,
    CANCEL_TIMER,
    RECEIVE_TIMEOUT,
    CANCEL_RECEIVE_TIMEOUT,
    /** Unstashes, and stashes no more. */
    OPEN,
    BLOCK,
    STOP,
    THROW_AND_RESUME,
    THROW_IN_HANDLER,
    THROW_IN_EVENT_HANDLER,
    THROW_IN_SIDE_EFFECT
  }

  public interface Command {}

  /**
   * A command.
   *
   * @param stashedAt the remainder of the state by 3 at which it is stashed; none if it is higher
   * @param number a delay or a timer's key
   * @param next the message of a timer, a future and so on
   */
  public record Do(int id, int stashedAt, int events, Action action, int number, Do next)
      implements Command {
    static Do only(Action action) {
      return new Do(0, 3, 0, action, 0, null);
    }
  }

  /** Finds out whether the actor has handled the earlier commands. */
  public record Ping(Runnable reply) implements Command, NotInfluenceReceiveTimeout {}

  sealed interface Step {}

  /** Starts an actor; one that is not spawned is started by the node, without a supervisor. */
  record Start(boolean isSpawned) implements Step {}

  record Send(Do command, boolean isByReference) {}

  /** Sends commands before the actor handles the first. */
  record Burst(List<Send> commands) implements Step {}

  /** Sends a command that restarts or stops the actor. */
  record Disrupt(Send send, boolean stops) implements Step {}

  record Elapse(int millis) implements Step {}

  /** Completes one of the pending futures. */
  record Complete(int index, boolean fails) implements Step {}

  /** Stops a spawned actor after some commands, as Cluster Sharding does. */
  record Passivate(List<Send> commands) implements Step {}

  /** Spawns an actor in place of the node's. */
  record Replace() implements Step {}

  private final Random random;
  private final List<Step> steps = new ArrayList<>();
  private boolean isSpawned;
  private int ids;

  private Script(long seed) {
    random = new Random(new Random(seed).nextLong());
  }

  static List<Step> of(long seed) {
    Script script = new Script(seed);
    script.start();
    for (int i = 0; i < 16; i++) {
      script.step();
    }
    script.steps.add(new Disrupt(script.send(Do.only(Action.STOP)), true));
    return script.steps;
  }

  private void start() {
    isSpawned = random.nextInt(4) > 0;
    steps.add(new Start(isSpawned));
  }

  private void step() {
    int kind = random.nextInt(20);
    if (kind < 9) {
      steps.add(new Burst(burst(2)));
    } else if (kind < 15) {
      steps.add(new Elapse(1 + random.nextInt(40)));
    } else if (kind < 17) {
      steps.add(new Complete(random.nextInt(10), random.nextInt(4) == 0));
    } else if (kind < 19) {
      Action action = between(Action.STOP, Action.THROW_IN_SIDE_EFFECT);
      boolean stops = !isSpawned || action == Action.STOP;
      steps.add(new Disrupt(send(new Do(++ids, 3, random.nextInt(2), action, 0, null)), stops));
      if (stops) {
        start();
      }
    } else if (isSpawned) {
      // Whether Pekko handles a message that follows the passivation depends on the timing.
      List<Send> last =
          burst(0).stream().filter(it -> it.command().action() != Action.UNSTASH).toList();
      steps.add(new Passivate(last));
      start();
    } else {
      steps.add(new Replace());
      isSpawned = true;
    }
  }

  private List<Send> burst(int depth) {
    List<Send> commands = new ArrayList<>();
    for (int i = random.nextInt(5); i >= 0; i--) {
      commands.add(send(command(depth)));
    }
    return commands;
  }

  private Send send(Do command) {
    return new Send(command, !isSpawned || random.nextBoolean());
  }

  private Do command(int depth) {
    // The node's actor system runs in real time, so its actors get no timers.
    Action last =
        depth == 0 ? Action.UNHANDLED : isSpawned ? Action.CANCEL_RECEIVE_TIMEOUT : Action.PIPE;
    Action action = random.nextInt(5) == 0 ? Action.UNSTASH : between(Action.NONE, last);
    Do next = action.compareTo(Action.UNHANDLED) > 0 ? command(depth - 1) : null;
    return new Do(
        ++ids, random.nextInt(4), random.nextInt(3), action, 5 + random.nextInt(20), next);
  }

  private Action between(Action first, Action last) {
    List<Action> actions = List.copyOf(EnumSet.range(first, last));
    return actions.get(random.nextInt(actions.size()));
  }
}
