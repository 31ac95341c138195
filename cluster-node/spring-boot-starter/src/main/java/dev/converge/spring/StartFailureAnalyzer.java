package dev.converge.spring;

import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.lifecycle.StartupException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;

/** Reports why a node does not start in its own words, without a stack trace. */
final class StartFailureAnalyzer implements FailureAnalyzer {
  @Override
  public @Nullable FailureAnalysis analyze(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof InvalidConfigException || cause instanceof StartupException) {
        return new FailureAnalysis(
            cause.getMessage(),
            "Check the properties converge.*, or set converge.enabled=false to run without a node.",
            cause);
      }
    }
    return null;
  }
}
