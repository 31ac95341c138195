package dev.converge.projection;

import dev.converge.replica.logging.Loggers;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionBehavior;
import org.slf4j.Logger;

/**
 * The actor that waits for a projection's tables and then runs it. It needs no stop protocol,
 * because a transaction that is still in flight is {@linkplain Fence fenced}.
 */
final class Runner {
  private static final Logger LOG = Loggers.of(Runner.class);
  private static final Duration RETRY = Duration.ofSeconds(3);

  private enum Step {
    PREPARE,
    RUN
  }

  private final Projection<?> projection;
  private final ProjectionWatch<?, ?> watch;
  private final Supplier<CompletionStage<Void>> prepare;

  private Runner(
      Projection<?> projection,
      ProjectionWatch<?, ?> watch,
      Supplier<CompletionStage<Void>> prepare) {
    this.watch = watch;
    this.projection = projection;
    this.prepare = prepare;
  }

  /**
   * Returns the behavior, which takes no messages.
   *
   * @param prepare creates the tables; repeated until it succeeds
   */
  static Behavior<Void> create(
      Projection<?> projection,
      ProjectionWatch<?, ?> watch,
      Supplier<CompletionStage<Void>> prepare) {
    Runner runner = new Runner(projection, watch, prepare);
    Behavior<Object> behavior = Behaviors.setup(runner::start);
    return behavior.<Void>narrow();
  }

  private Behavior<Object> start(ActorContext<Object> context) {
    context.getSelf().tell(Step.PREPARE);
    watch.open();
    return Behaviors.receive(Object.class)
        .onAnyMessage(message -> receive(context, message))
        .onSignal(
            PostStop.class,
            _ -> {
              watch.close();
              return Behaviors.same();
            })
        .build();
  }

  private Behavior<Object> receive(ActorContext<Object> context, Object message) {
    if (message == Step.PREPARE) {
      ActorRef<Object> self = context.getSelf();
      prepare.get().whenComplete((_, error) -> self.tell(error == null ? Step.RUN : error));
    } else if (message == Step.RUN) {
      context.spawn(ProjectionBehavior.create(projection), "projection");
    } else if (message instanceof Throwable error) {
      watch.failed(error);
      LOG.warn(
          "projection {} cannot create its offset tables, and will retry: {}",
          projection.projectionId().id(),
          error.toString());
      context.<Object>scheduleOnce(RETRY, context.getSelf(), Step.PREPARE);
    }
    return Behaviors.same();
  }
}
