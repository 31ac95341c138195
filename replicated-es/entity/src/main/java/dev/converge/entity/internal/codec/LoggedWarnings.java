package dev.converge.entity.internal.codec;

import dev.converge.entity.internal.value.HandlerChecks;
import java.util.function.Consumer;
import java.util.logging.Logger;

/**
 * Logs each warning once, where no node's status can show it. It uses the JDK's logger, which
 * prints to standard error by default and also exists on Android. Thread-safe.
 */
public final class LoggedWarnings implements Consumer<String> {
  private final HandlerChecks known = new HandlerChecks();

  @Override
  public void accept(String warning) {
    if (known.warn(warning)) {
      Logger.getLogger(LoggedWarnings.class.getName()).warning(warning);
    }
  }
}
