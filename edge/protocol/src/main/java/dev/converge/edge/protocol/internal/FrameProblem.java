package dev.converge.edge.protocol.internal;

import dev.converge.edge.protocol.Frame;
import org.jspecify.annotations.Nullable;

/** A message that cannot be read; what to answer is {@link #problem}. */
public final class FrameProblem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String code;
  private final @Nullable String field;

  /** Creates a problem with one of the codes of {@link Frame.Problem}. */
  public FrameProblem(String code, String detail, @Nullable String field) {
    super(detail);
    this.code = code;
    this.field = field;
  }

  static FrameProblem bad(String detail, @Nullable String field) {
    return new FrameProblem(Frame.Problem.BAD_FRAME, detail, field);
  }

  /** Returns the problem to report to the sender. */
  public Frame.Problem problem() {
    return new Frame.Problem(code, String.valueOf(getMessage()), field, 0, 0);
  }
}
