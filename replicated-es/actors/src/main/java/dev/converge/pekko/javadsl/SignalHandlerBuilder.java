package dev.converge.pekko.javadsl;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Signal;

/**
 * Builds a {@link SignalHandler}. An actor gets {@link RecoveryCompleted}, {@link RecoveryFailed},
 * {@link EventApplied}, and Pekko's signals such as {@code PostStop}. Not thread-safe.
 *
 * @param <S> the state type
 */
public final class SignalHandlerBuilder<S> {
  private final List<SignalHandler.Case<S>> cases = new ArrayList<>();

  SignalHandlerBuilder() {}

  /** Handles the signals of a class. */
  public <T extends Signal> SignalHandlerBuilder<S> onSignal(
      Class<T> type, BiConsumer<S, T> handler) {
    cases.add(
        new SignalHandler.Case<>(
            type, type::isInstance, (state, it) -> handler.accept(state, type.cast(it))));
    return this;
  }

  /** Handles one signal. */
  public SignalHandlerBuilder<S> onSignal(Signal signal, Consumer<S> handler) {
    cases.add(
        new SignalHandler.Case<>(
            signal.getClass(), signal::equals, (state, _) -> handler.accept(state)));
    return this;
  }

  /** Returns the handler. */
  public SignalHandler<S> build() {
    return new SignalHandler<>(cases);
  }
}
