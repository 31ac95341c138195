package dev.converge.node.schedule;

import java.util.List;

/**
 * The schedules of a plugin. Name the class in the jar's {@code
 * META-INF/services/dev.converge.node.schedule.SchedulePlugin}. A node does not start if it cannot
 * be loaded.
 */
public interface SchedulePlugin {
  /** Returns the schedules; called at each start of a node. */
  List<Schedule> schedules();
}
