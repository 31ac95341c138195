package dev.converge.node.testing;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventApplied;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplicationContext;
import dev.converge.pekko.javadsl.RetentionCriteria;
import dev.converge.pekko.javadsl.SignalHandler;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * An actor with commands in the style of Pekko's manual. Its state is null until the first event.
 */
public final class Desk extends ReplicatedEventSourcedBehavior<Desk.Command, Desk.Event, Long> {
  public static final EntityType<Command, Event, Optional<Long>> TYPE =
      ReplicatedEventSourcing.nullableActorType(
          "desk", (context, timers, replication) -> new Desk(timers, replication, event -> {}));

  public interface Command {}

  public static final class Add implements Command {
    public final long by;
    public final ActorRef<Long> replyTo;

    @JsonCreator
    public Add(@JsonProperty("by") long by, @JsonProperty("replyTo") ActorRef<Long> replyTo) {
      this.by = by;
      this.replyTo = replyTo;
    }
  }

  /** Adds 1,000 through a timer. */
  public enum Remind implements Command {
    INSTANCE
  }

  public record Postpone(ActorRef<Long> replyTo) implements Command {}

  private record Tick(Runnable unreadable) implements Command {}

  public interface Event {}

  public record Added(long by) implements Event {}

  private final TimerScheduler<Command> timers;
  private final Consumer<Added> observer;

  public Desk(
      TimerScheduler<Command> timers, ReplicationContext replication, Consumer<Added> observer) {
    super(replication);
    this.timers = timers;
    this.observer = observer;
  }

  @Override
  public Long emptyState() {
    return null;
  }

  @Override
  protected RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 2).withDeleteEventsOnSnapshot();
  }

  @Override
  protected CommandHandler<Command, Event, Long> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(
            Add.class,
            add -> Effect().persist(new Added(add.by)).thenReply(add.replyTo, sum -> sum))
        .onCommand(
            Remind.class,
            () -> {
              timers.startSingleTimer(new Tick(() -> {}), Duration.ofMillis(1));
              return Effect().none();
            })
        .onCommand(Tick.class, () -> Effect().persist(new Added(1_000)))
        .onCommand(Postpone.class, () -> Effect().stash())
        .build();
  }

  @Override
  protected EventHandler<Long, Event> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(Added.class, (sum, it) -> (sum == null ? 0 : sum) + it.by())
        .build();
  }

  @Override
  protected SignalHandler<Long> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(EventApplied.class, (sum, it) -> observer.accept((Added) it.event()))
        .build();
  }
}
