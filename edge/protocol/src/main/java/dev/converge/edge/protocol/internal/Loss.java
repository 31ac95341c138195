package dev.converge.edge.protocol.internal;

import dev.converge.edge.protocol.WriteName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The notice that an accepted write has lost its effect, or has it again.
 *
 * @param code a constant of this class; null if the write is not lost
 * @param why the reason, for people
 */
public record Loss(WriteName name, @Nullable String code, @Nullable String why) {
  /** The rule of a write that has lost, if no resolver has named one. */
  public static final String RULE = "concurrent";

  /** Its entity or an ancestor was deleted. This is also the code of a refusal with that cause. */
  public static final String DELETED = "deleted";

  /** A concurrent write has replaced what it wrote. */
  public static final String OVERWRITTEN = "overwritten";

  /** The type's resolver has dropped or changed it. */
  public static final String DISCARDED = "discarded";

  /** It no longer fits the state, or waits for a person's decision. */
  public static final String SET_ASIDE = "set-aside";

  /**
   * A device's request to look for its lost writes to an entity.
   *
   * @param lost the writes that the device reports as lost
   */
  public record Check(String type, String id, List<WriteName> lost) {
    /** The most entities in a request. */
    public static final int MAX = 100;

    public Check {
      lost = List.copyOf(lost);
    }
  }

  /** Returns the notice with the usual reason for a code; for null, that a write is not lost. */
  public static Loss of(WriteName name, @Nullable String code) {
    if (code == null) {
      return new Loss(name, null, null);
    }
    String why =
        switch (code) {
          case DELETED -> "the entity or its ancestor was deleted concurrently";
          case OVERWRITTEN -> "a concurrent write has overwritten this one";
          case SET_ASIDE -> "the write was set aside because of a concurrent write";
          default -> "a concurrent write discarded or changed this one";
        };
    return new Loss(name, code, why);
  }
}
