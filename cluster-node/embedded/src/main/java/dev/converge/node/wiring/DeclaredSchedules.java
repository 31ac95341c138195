package dev.converge.node.wiring;

import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.SchedulePlugin;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/** Collects and validates the schedules of a node. */
final class DeclaredSchedules {
  private DeclaredSchedules() {}

  static List<Schedule> load(NodeSetup setup, ClassLoader plugins) throws StartupException {
    List<Schedule> all = new ArrayList<>(setup.schedules());
    try {
      ServiceLoader.load(SchedulePlugin.class, plugins).forEach(it -> all.addAll(it.schedules()));
    } catch (ServiceConfigurationError | LinkageError | RuntimeException e) {
      throw new StartupException(
          setup.name()
              + " cannot start: the schedules of a plugin cannot be loaded: "
              + ActorPlugins.brokenJar(e, setup.config()),
          e);
    }
    return all;
  }

  /** Reports a wrong query now, because its first run may be weeks away. */
  static void check(List<Schedule> schedules, List<IndexDefinition> indexes, NodeSetup setup) {
    Instant now = Instant.ofEpochMilli(setup.wallMillis().getAsLong());
    for (Schedule schedule : schedules) {
      if (schedule.job() instanceof Schedule.ForEach<?> job) {
        IndexQuery query = job.query().apply(schedule.times().next(now));
        String type = job.type().name();
        IndexDefinition index =
            indexes.stream()
                .filter(it -> it.type().name().equals(type) && it.name().equals(query.index()))
                .findFirst()
                .orElseThrow(() ->
                    new IllegalArgumentException(
                        "schedule '%s' queries an index that is not declared; add converge.indexes.%s.%s"
                            .formatted(schedule.name(), type, query.index())));
        query.checkedFor(index.paths());
      }
    }
  }
}
