package dev.converge.replica.entity.command;

import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import io.opentelemetry.context.Context;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A reference that can run a command in a session without reading the entity first. */
public interface SessionRef<C, S> {
  /** Runs a command that sees all local events, once they include those of a session. */
  CompletionStage<EntityAnswer<S>> runAfter(SessionToken session, C command, RunOptions options);

  /** Calls {@link #runAfter} on a reference that supports it, and has any other read first. */
  @SuppressWarnings("unchecked") // both interfaces are for the same entity
  static <C, S> CompletionStage<EntityAnswer<S>> run(
      EntityRef<C, ?, S> ref, SessionToken session, C command, RunOptions options) {
    return ref instanceof SessionRef<?, ?> direct
        ? ((SessionRef<C, S>) direct).runAfter(session, command, options)
        : afterRead(ref, session, options, () -> ref.run(command, options));
  }

  /** Runs any write once the entity has the events of a session. */
  static <A> CompletionStage<A> afterRead(
      EntityRef<?, ?, ?> ref,
      SessionToken session,
      RunOptions options,
      Supplier<CompletionStage<A>> write) {
    return ref.get(ReadLevel.session(session), options.limit())
        .thenCompose(Context.current().wrapFunction(_ -> write.get()));
  }
}
