package dev.converge.replica.logging;

import dev.converge.entity.internal.platform.Printable;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.DefaultLoggingEventBuilder;
import org.slf4j.spi.LoggingEventAware;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * A logger that escapes control characters, so that an id or a key cannot add lines to a log,
 * whichever backend the application has configured. Thread-safe.
 */
public final class Loggers extends LegacyAbstractLogger implements LoggingEventAware {
  private static final long serialVersionUID = 1L;

  /** Bounds the walk along a chain of causes, which may be circular. */
  private static final int MAX_CAUSES = 20;

  private final transient Logger backend;

  private Loggers(String name) {
    this.name = name;
    this.backend = LoggerFactory.getLogger(name);
  }

  public static Logger of(Class<?> owner) {
    return of(owner.getName());
  }

  public static Logger of(String name) {
    return new Loggers(name);
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    builder(level, cause, getFullyQualifiedCallerName()).log(text(pattern, arguments));
  }

  @Override
  public void log(LoggingEvent event) {
    LoggingEventBuilder line =
        builder(event.getLevel(), event.getThrowable(), DefaultLoggingEventBuilder.class.getName());
    for (KeyValuePair pair :
        Objects.requireNonNullElse(event.getKeyValuePairs(), List.<KeyValuePair>of())) {
      line =
          line.addKeyValue(
              pair.key, pair.value instanceof String it ? Printable.escape(it) : pair.value);
    }
    line.log(text(event.getMessage(), event.getArgumentArray()));
  }

  private LoggingEventBuilder builder(Level level, @Nullable Throwable cause, String boundary) {
    LoggingEventBuilder line = backend.atLevel(level).setCause(printable(cause, MAX_CAUSES));
    if (line instanceof CallerBoundaryAware located) {
      located.setCallerBoundary(boundary);
    }
    return line;
  }

  private static String text(String pattern, Object @Nullable [] arguments) {
    return Printable.escape(String.valueOf(MessageFormatter.basicArrayFormat(pattern, arguments)));
  }

  /** Returns the exception itself, unless a message in its chain needs escapes. */
  private static @Nullable Throwable printable(@Nullable Throwable error, int causes) {
    if (error == null || causes == 0) {
      return error;
    }
    Throwable cause = printable(error.getCause(), causes - 1);
    if (cause == error.getCause() && Printable.is(error.toString())) {
      return error;
    }
    Throwable copy = new Throwable(Printable.escape(error.toString()), cause);
    copy.setStackTrace(error.getStackTrace());
    return copy;
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return AbstractLogger.class.getName();
  }

  @Override
  public boolean isTraceEnabled() {
    return backend.isTraceEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return backend.isDebugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return backend.isInfoEnabled();
  }

  @Override
  public boolean isWarnEnabled() {
    return backend.isWarnEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return backend.isErrorEnabled();
  }
}
