package dev.converge.engine.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The actions on a world, derived from its seed. To add a fault: a kind, how often, and what it
 * does.
 */
final class Schedule {
  /** The duration of the fault phase. */
  static final int TURBULENT = 400;

  private final SplittableRandom random;
  private final List<Action> actions = new ArrayList<>();

  private final int duration;

  private Schedule(SplittableRandom random, int duration) {
    this.duration = duration;
    this.random = random;
  }

  /** Returns a longer fault phase with suspensions, so that members return several times. */
  static int duration(Settings settings) {
    return settings.suspends() ? 3 * TURBULENT : TURBULENT;
  }

  static List<Action> of(long seed, Settings settings) {
    Schedule schedule = new Schedule(new SplittableRandom(seed ^ 0x5C4ED01EL), duration(settings));
    schedule.fill(settings);
    Collections.sort(schedule.actions);
    return schedule.actions;
  }

  private void fill(Settings settings) {
    some(Action.Kind.COMMAND, 5 + random.nextInt(20));
    some(Action.Kind.DECIDE, random.nextInt(4));
    some(Action.Kind.CRASH, random.nextInt(4));
    some(Action.Kind.PARTITION, random.nextInt(4));
    some(Action.Kind.CUT_LINK, random.nextInt(3));
    some(Action.Kind.CLOCK_JUMP, random.nextInt(3));
    some(Action.Kind.JOIN, settings.machines() - settings.replicas());
    if (settings.suspends()) {
      some(Action.Kind.SUSPEND, 2 + random.nextInt(10));
      some(Action.Kind.COMMAND, random.nextInt(30));
      some(Action.Kind.CRASH, random.nextInt(8));
    } else if (random.nextInt(3) > 0) {
      some(Action.Kind.LOSE_DISK, random.nextInt(2));
      some(Action.Kind.DESTROY, random.nextInt(5) / 4);
      some(Action.Kind.RETIRE, random.nextInt(3));
      // A forced retirement may lose final events.
      some(Action.Kind.FORCE, settings.isLinearizable() ? 0 : random.nextInt(8) / 7);
    }
    if (settings.isLinearizable()) {
      some(Action.Kind.COMMAND, 10 + random.nextInt(20));
    }
  }

  private void some(Action.Kind kind, int times) {
    for (int i = 0; i < times; i++) {
      actions.add(new Action(random.nextInt(duration), kind, random.nextLong()));
    }
  }
}
