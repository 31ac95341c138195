package dev.converge.edge.client.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.core.DrivenDevice;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.value.Moment;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlannerTest extends DrivenDevice {

  private int examined;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_plan_examines_only_the_start_of_a_long_queue(boolean isOrdered) {
    if (isOrdered) {
      take(
          new Input.Batch(
              List.of(new Input.Command(note("a"), 1, 128), new Input.Command(note("b"), 1, 128))));
    }
    writeMany(3_000);
    hello();
    welcome(Set.of(), List.of(), null);
    SyncStep step = new SyncStep(state, new Moment(time, time, 0.5));

    List<Queued> plan =
        new Planner(step, step.session, write -> ++examined > 0, write -> false).plan(Priority.LOW);

    assertThat(plan).extracting(Queued::seq).isEqualTo(batch());
    assertThat(examined).isLessThan(3 * plan.size());
  }
}
