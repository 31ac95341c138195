package dev.converge.node.rules.internal;

/** A rule or schema that cannot be compiled or evaluated. The message follows the setting's key. */
final class RuleException extends Exception {
  private static final long serialVersionUID = 1L;

  RuleException(String message) {
    super(message, null, false, false);
  }
}
