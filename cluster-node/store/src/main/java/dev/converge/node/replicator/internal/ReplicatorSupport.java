package dev.converge.node.replicator.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.util.Timeout;
import scala.reflect.ClassTag;

/** What this package shares with the Distributed Data API. */
public final class ReplicatorSupport {
  /** A change with its adapter. Pekko keeps only one adapter for each message class and actor. */
  private record Adapted(Supplier<?> message) {}

  private ReplicatorSupport() {}

  public static void requirePositive(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("the timeout must be positive, but was " + timeout);
    }
  }

  /** Fails at the sender, because a null in a message would stop the replicator. */
  public static void requireAll(Object... components) {
    for (Object component : components) {
      Objects.requireNonNull(component, "a component of the message is null");
    }
  }

  /** Spawns a child that passes its messages to the actor, where {@code adapter} converts them. */
  @SuppressWarnings("unchecked") // every adapter of this actor returns an A
  public static <A, R> ActorRef<R> spawnSubscriber(
      ActorContext<A> context, Function<R, A> adapter) {
    ActorRef<Adapted> parent = context.messageAdapter(Adapted.class, it -> (A) it.message().get());
    return context.spawnAnonymous(
        Behaviors.<R>receive((_, change) -> {
          parent.tell(new Adapted(() -> adapter.apply(change)));
          return Behaviors.same();
        }));
  }

  /**
   * Works like {@link ActorContext#ask}, which passes each response through a thread pool and so
   * reorders them. The Scala DSL does not.
   */
  public static <A, C, R> void askInOrder(
      ActorContext<A> context,
      ActorRef<C> target,
      Duration timeout,
      Function<ActorRef<R>, ? extends C> request,
      Function<R, A> onResponse,
      Function<Throwable, A> onFailure) {
    // Pekko would send the request before it listens, so a change could overtake a quick response.
    List<C> created = new ArrayList<>(1);
    context
        .asScala()
        .<Boolean, R>ask(
            context.getSystem().ignoreRef(),
            replyTo -> created.add(request.apply(replyTo)),
            outcome ->
                outcome.isSuccess()
                    ? onResponse.apply(outcome.get())
                    : onFailure.apply(outcome.failed().get()),
            Timeout.create(timeout),
            ClassTag.apply(Object.class));
    created.forEach(target::tell);
  }

  /** Sends a request and adapts its response. The actor fails if there is none. */
  public static <A, C, R> void ask(
      ActorContext<A> context,
      ActorRef<C> replicator,
      Duration unexpectedAskTimeout,
      Function<ActorRef<R>, ? extends C> request,
      Function<R, A> adapter) {
    askInOrder(
        context,
        replicator,
        unexpectedAskTimeout,
        request,
        adapter,
        error -> {
          throw new IllegalStateException(
              "the replicator did not respond within "
                  + unexpectedAskTimeout.toMillis()
                  + " ms; check that it is running, or increase the adapter's timeout",
              error);
        });
  }
}
